/* See reserve.h. */
#include "reserve.h"

#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <syslog.h>
#include <unistd.h>

#include "disk.h"
#include "fs/store/state_file.h"
#include "fs/system/clock.h"
#include "fs/system/message.h"

#define MARGIN_MOST (128 << 10) /* a few hundred log lines */
#define MARGIN_LEAST (2 << 10)
#define FREE_MOST (16 << 20)   /* the most free space that the log leaves to others */
#define TELL_NS 60000000000ULL /* between two warnings */

/* The number of empty files that long_names_make() creates, and the length of each name. A single name of 255 bytes would break
 * backups: tar's ustar format allows only 100 bytes, and xz and rsync -b need room to append a suffix. */
#define LONG_NAMES 3
#define LONG_NAME 88

/* There are two reserve files, so that the log can alternate between them if it has no older file to reuse. */
static const char *const names[] = {"reserve.1", "reserve.2"};

static uint64_t least(uint64_t a, uint64_t b)
{
	return a < b ? a : b;
}

void reserve_init(struct disk *disk)
{
	uint64_t margin = MARGIN_MOST;
	struct statvfs fs;

	if (fstatvfs(disk->dir, &fs) == 0 && fs.f_blocks > 0)
		margin = least(margin, (uint64_t)fs.f_blocks * fs.f_frsize / 32);
	disk->reserve.margin = margin > MARGIN_LEAST ? margin : MARGIN_LEAST;
	disk->reserve.room = disk->reserve.each = 0;
}

/* Returns true if the disk would be low on space after the log took `more` bytes. */
static bool is_low_after(const struct disk *disk, uint64_t more)
{
	struct statvfs fs;

	return fstatvfs(disk->dir, &fs) == 0 &&
		(uint64_t)fs.f_bavail * fs.f_frsize <
		more + least(FREE_MOST, (uint64_t)fs.f_blocks * fs.f_frsize / 16);
}

bool reserve_disk_is_low(const struct disk *disk)
{
	return is_low_after(disk, 0);
}

/* Allocates a range of a file with fallocate(2). Returns 0, an errno that means a full disk, or EOPNOTSUPP if the file
 * system lacks this mode. Other errors are left for a later write to report. On a full disk XFS refuses even a range
 * that is already allocated, so callers leave that part out. */
static int range_allocate(int fd, int mode, uint64_t from, uint64_t to)
{
	if (from >= to || fallocate(fd, mode, (off_t)from, (off_t)(to - from)) == 0)
		return 0;
	return no_space(errno) || errno == EOPNOTSUPP ? errno : 0;
}

/* Extends a file with padding, wholly or not at all. NFS may report a full disk only at the sync. Returns true on success. */
static bool range_write(int fd, uint64_t from, uint64_t to)
{
	if (segment_pad(fd, from, to) == 0 && fdatasync(fd) == 0)
		return true;
	file_shorten(fd, from);
	return false;
}

/* Creates a reserve file, or extends it to `size`. Without fallocate(2) it writes padding instead, unless that would
 * leave the disk low on space. Returns as range_allocate() does. */
static int file_extend(const struct disk *disk, const char *name, uint64_t size)
{
	int fd = file_open(disk->dir, name, O_RDWR | O_CREAT), err = 0;
	struct stat st;

	if (fd < 0)
		return no_space(errno) ? errno : 0;
	if (fstat(fd, &st) == 0)
		err = range_allocate(fd, 0, (uint64_t)st.st_size, size);
	if (err == EOPNOTSUPP && !is_low_after(disk, size - (uint64_t)st.st_size) &&
		range_write(fd, (uint64_t)st.st_size, size))
		err = 0;
	file_close(&fd);
	return err;
}

/* Creates the empty files of rule 5 in reserve.h. Only XFS needs them, but they are made everywhere, because NFS or an
 * overlay may hide an XFS. A failure is ignored. */
static void long_names_make(const struct disk *disk)
{
	char name[LONG_NAME + 1];

	for (int i = 0; i < LONG_NAMES; i++) {
		snprintf(name, sizeof(name), RESERVE_PREFIX "%0*d",
			LONG_NAME - (int)strlen(RESERVE_PREFIX), i);
		int fd = file_open(disk->dir, name, O_RDONLY | O_CREAT);

		file_close(&fd);
	}
}

/* Makes both reserve files at least this long. A file that cannot be written is tried again when the margin is renewed. */
static int files_extend(struct disk *disk, uint64_t each)
{
	int err;

	if (each <= disk->reserve.each)
		return 0;
	if (no_space(err = file_extend(disk, names[0], each)) ||
		no_space(err = file_extend(disk, names[1], each)) ||
		no_space(err = file_extend(disk, RESERVE_ASIDE, disk->reserve.margin)))
		return err;
	long_names_make(disk);
	disk->reserve.each = each;
	return 0;
}

/* Makes the reserve files longer than the log file `fd` may get. They can then hold the next checkpoint, because the
 * state grows by fewer bytes than the lines that change it. */
int reserve_extend(struct disk *disk, int fd, uint64_t size, uint64_t checkpoint, uint64_t *room)
{
	const uint64_t margin = disk->reserve.margin;
	const uint64_t wanted = size + 2 * margin + least(size - checkpoint, 2 * margin);
	int err = files_extend(disk, wanted + checkpoint + 2 * margin);

	if (err == 0)
		err = range_allocate(fd, FALLOC_FL_KEEP_SIZE, *room > size ? *room : size, wanted);
	if (no_space(err))
		return err;
	/* This file system cannot allocate past the end of a file, so only a reused file has a margin. Report a full
	 * disk, so that the log stays in reused files until the disk has room again. */
	if (err == EOPNOTSUPP && disk->count && disk_last(disk)->length &&
		reserve_disk_is_low(disk))
		return ENOSPC;
	*room = wanted;
	return 0;
}

int reserve_renew(struct disk *disk)
{
	struct reserve *reserve = &disk->reserve;
	const struct segment *last = disk->count ? disk_last(disk) : NULL;

	if (!last || disk->state != DISK_WHOLE || last->size + reserve->margin <= reserve->room)
		return 0;
	return reserve_extend(
		disk, disk->fd, last->size, least(last->checkpoint, last->size), &reserve->room);
}

/* Returns true if the last file is not a reused one, or is long enough for a larger checkpoint. Otherwise returns true
 * only if the log has two files of that length to alternate between. */
bool reserve_fits_more(const struct disk *disk)
{
	const struct segment *last = disk->count ? disk_last(disk) : NULL;
	const uint64_t need = last ? 2 * (last->checkpoint + disk->reserve.margin) : 0;
	unsigned fitting = 0;

	if (last && (!last->length || last->length >= need))
		return true;
	for (size_t i = 0; i < disk->count && fitting < 2; i++)
		fitting += segment_length(&disk->segments[i]) >= need;
	return fitting == 2;
}

void reserve_report(struct disk *disk, uint64_t dropped)
{
	struct reserve *reserve = &disk->reserve;
	const uint64_t now_ns = clock_mono();

	reserve->dropped += dropped;
	if (reserve->told_ns && now_ns - reserve->told_ns < TELL_NS)
		return;
	reserve->told_ns = now_ns;
	message(LOG_WARNING,
		"the disk of %s is full or nearly full: "
		"the log uses its reserve and gives up its oldest history; free some space, or lower audit_max",
		disk->path);
}

/* Syncs the log first, because a newer file must be safe from a crash before the oldest is given up. Syncs the
 * directory last, because the old name must be gone before the file is overwritten. */
int reserve_take_oldest(struct disk *disk, const char *name)
{
	char old[SEGMENT_NAME];
	int err = disk->state == DISK_WHOLE || disk->state == DISK_TORN ? disk_sync(disk) : 0;

	if (err != 0)
		return err;
	if (disk->segments[1].start >= disk->synced) /* rule 4 of disk.h */
		return ENOSPC;
	segment_name(disk->segments[0].start, old);
	file_close(&disk->reader);
	if (name)
		unlinkat(disk->dir, name, 0);
	if ((!name || file_rename(disk->dir, old, name) != 0) && unlinkat(disk->dir, old, 0) != 0 &&
		errno != ENOENT)
		return errno;
	reserve_report(disk, disk->segments[0].size);
	memmove(disk->segments, disk->segments + 1, --disk->count * sizeof(*disk->segments));
	return fsync(disk->dir) == 0 ? 0 : errno;
}

bool reserve_adopt(struct disk *disk, const struct segment *segment)
{
	const uint64_t need = 4 * disk->reserve.margin; /* reserve_extend() asks for no less */
	char old[SEGMENT_NAME];

	if (segment_length(segment) < need)
		return false;
	segment_name(segment->start, old);
	for (size_t i = 0; i < sizeof(names) / sizeof(*names); i++) {
		if (file_extend(disk, names[i], need) == 0)
			continue;
		if (renameat(disk->dir, old, disk->dir, names[i]) != 0)
			return false;
		fsync(disk->dir); /* a failure leaves at worst an old file that fails its check */
		reserve_report(disk, segment->size);
		return true;
	}
	return false;
}

/* Opens a file that has `need` bytes allocated, and sets its `length`. A file with a second name may be part of a backup, and
 * is left alone. Returns -1 if the file is of no use. */
static int candidate_open(int dir, const char *name, int flags, uint64_t need, uint64_t *length)
{
	int fd = file_open(dir, name, O_RDWR | flags), err = ENOENT;
	const bool is_reserve = flags & O_CREAT; /* a file of the log must keep its length */
	struct stat st;

	if (fd >= 0 && fstat(fd, &st) == 0 && st.st_nlink == 1)
		err = range_allocate(fd, FALLOC_FL_KEEP_SIZE, (uint64_t)st.st_size, need);
	if (err == 0 ||
		(err == EOPNOTSUPP && is_reserve && range_write(fd, (uint64_t)st.st_size, need)))
		*length = (uint64_t)st.st_size > need ? (uint64_t)st.st_size : need;
	else
		file_close(&fd);
	return fd;
}

/* Turns the log's oldest file into a reserve file of `need` bytes. If that file is of no use, deletes it, unless the
 * log has only two files: the older one may be long enough once the state has shrunk. Returns 0 or an errno. */
static int history_take(struct disk *disk, uint64_t need)
{
	char name[SEGMENT_NAME];
	uint64_t length;
	int fd;

	if (disk->count < 2)
		return ENOSPC;
	segment_name(disk->segments[0].start, name);
	if ((fd = candidate_open(disk->dir, name, 0, need, &length)) < 0)
		return disk->count > 2 ? reserve_take_oldest(disk, NULL) : ENOSPC;
	file_close(&fd);
	return reserve_take_oldest(disk, names[0]);
}

/* Opens a reserve file with `need` bytes allocated, and gives up the log's oldest files if that is necessary. Returns
 * its descriptor, or -1 with errno set. */
static int reserve_open(struct disk *disk, uint64_t need, const char **name, uint64_t *length)
{
	int fd;

	do
		for (size_t i = 0; i < sizeof(names) / sizeof(*names); i++) {
			*name = names[i];
			if ((fd = candidate_open(disk->dir, *name, O_CREAT, need, length)) >= 0)
				return fd;
		}
	while ((errno = history_take(disk, need)) == 0);
	return -1;
}

int reserve_reuse(
	struct disk *disk, const char *data, size_t len, const char **name, uint64_t *length)
{
	int fd = reserve_open(disk, len + disk->reserve.margin * 3 / 2, name, length), err;

	disk->reserve.each = 0;
	if (fd < 0)
		return -1;
	if ((err = file_write_at(fd, data, len, 0)) == 0 &&
		(err = segment_pad(fd, len, *length)) == 0 && fsync(fd) != 0)
		err = errno;
	if (err == 0)
		return fd;
	if (no_space(err)) /* a copy-on-write file system needs free blocks, so free these */
		unlinkat(disk->dir, *name, 0);
	file_close(&fd);
	errno = err;
	return -1;
}
