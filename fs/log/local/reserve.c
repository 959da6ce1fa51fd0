/* See reserve.h. */
#include "reserve.h"

#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/statvfs.h>
#include <syslog.h>
#include <unistd.h>

#include "disk.h"
#include "fs/store/state_file.h"
#include "fs/system/clock.h"
#include "fs/system/message.h"
#include "reserve_file.h"

#define MARGIN_MOST (128 << 10) /* a few hundred log lines */
#define MARGIN_LEAST (2 << 10)
#define FREE_MOST (16 << 20)   /* the most free space that the log leaves to others */
#define TELL_NS 60000000000ULL /* between two warnings */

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

bool reserve_is_low_after(const struct disk *disk, uint64_t more)
{
	struct statvfs fs;

	return fstatvfs(disk->dir, &fs) == 0 &&
		(uint64_t)fs.f_bavail * fs.f_frsize <
		more + least(FREE_MOST, (uint64_t)fs.f_blocks * fs.f_frsize / 16);
}

bool reserve_disk_is_low(const struct disk *disk)
{
	return reserve_is_low_after(disk, 0);
}

/* Makes the reserve files longer than the log file `fd` may get. They can then hold the next checkpoint, because the
 * state grows by fewer bytes than the lines that change it. */
int reserve_extend(struct disk *disk, int fd, uint64_t size, uint64_t checkpoint, uint64_t *room)
{
	const uint64_t margin = disk->reserve.margin;
	const uint64_t wanted = size + 2 * margin + least(size - checkpoint, 2 * margin);
	int err = reserve_files_extend(disk, wanted + checkpoint + 2 * margin);

	if (err == 0)
		err = reserve_allocate(
			fd, FALLOC_FL_KEEP_SIZE, *room > size ? *room : size, wanted);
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
	for (size_t i = 0; i < RESERVE_FILES; i++) {
		if (reserve_file_extend(disk, reserve_names[i], need) == 0)
			continue;
		if (renameat(disk->dir, old, disk->dir, reserve_names[i]) != 0)
			return false;
		fsync(disk->dir); /* a failure leaves at worst an old file that fails its check */
		reserve_report(disk, segment->size);
		return true;
	}
	return false;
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
	if ((fd = reserve_candidate_open(disk->dir, name, 0, need, &length)) < 0)
		return disk->count > 2 ? reserve_take_oldest(disk, NULL) : ENOSPC;
	file_close(&fd);
	return reserve_take_oldest(disk, reserve_names[0]);
}

/* Opens a reserve file with `need` bytes allocated, and gives up the log's oldest files if that is necessary. Returns
 * its descriptor, or -1 with errno set. */
static int reserve_open(struct disk *disk, uint64_t need, const char **name, uint64_t *length)
{
	int fd;

	do
		for (size_t i = 0; i < RESERVE_FILES; i++) {
			*name = reserve_names[i];
			if ((fd = reserve_candidate_open(
				     disk->dir, *name, O_CREAT, need, length)) >= 0)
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
