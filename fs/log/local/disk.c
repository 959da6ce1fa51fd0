/* See disk.h. */
#include "disk.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <syslog.h>
#include <unistd.h>

#include "damage.h"
#include "fs/store/directory.h"
#include "fs/store/format.h"
#include "fs/store/state_file.h"
#include "fs/system/message.h"

uint64_t disk_first(const struct disk *disk)
{
	return disk->count ? disk->segments[0].start : disk->end;
}

uint64_t disk_end(const struct disk *disk)
{
	return disk->end;
}

uint64_t disk_next(const struct disk *disk, uint64_t offset)
{
	const struct segment *segment = segments_at(disk->segments, disk->count, offset);

	if (offset >= disk->end || (segment && offset < segment_end(segment)))
		return offset;
	segment = segment ? segment + 1 : disk->segments;
	return segment < disk->segments + disk->count ? segment->start : offset;
}

bool disk_skip(struct disk *disk, uint64_t offset)
{
	if (offset <= disk->end)
		return false;
	disk->end = offset;
	if (disk->count == 0) /* there is nothing that could be synced */
		disk->synced = offset;
	return true;
}

/* Opens the last segment for writing. Lines replace the padding of a file that has some. */
static int last_open(const struct disk *disk)
{
	const struct segment *last = disk_last(disk);

	return segment_open(disk->dir, last, last->length ? O_RDWR : O_RDWR | O_APPEND);
}

bool disk_last_open(struct disk *disk)
{
	file_close(&disk->fd);
	if (disk->count > 0 && !disk_last(disk)->odd && (disk->fd = last_open(disk)) < 0) {
		disk->state = DISK_TORN;
		disk->err = errno;
		disk->fd = segment_open(disk->dir, disk_last(disk), O_RDONLY);
		if (disk->fd < 0)
			return false;
	}
	disk->end = disk->count ? segment_end(disk_last(disk)) : 0;
	reserve_resume(disk);
	return true;
}

/* Syncs what the daemon before may not have come to. */
static void history_sync(struct disk *disk)
{
	const struct segment *before = disk->count > 1 ? disk_last(disk) - 1 : NULL;

	syncer_start(&disk->syncer, before ? segment_open(disk->dir, before, O_RDONLY) : -1, -1,
		disk->dir, 0);
}

/* Finds what is there already. */
static bool log_open(struct disk *disk)
{
	unlinkat(disk->dir, DISK_NEW, 0);
	reserve_init(disk);
	if (!segments_find(disk->dir, &disk->segments, &disk->count) || !disk_last_open(disk)) {
		message(LOG_ERR, "cannot read the log in %s: %s; check the disk", disk->path,
			strerror(errno));
		return false;
	}
	if (disk->count > 0)
		history_sync(disk);
	return true;
}

/* Has the lock: by the supervisor's descriptor, or one of our own, if the directory is another by now. */
static bool lock_have(struct disk *disk)
{
	if (directory_locked_by(disk->dir, disk->held))
		return true;
	disk->lock = directory_lock(disk->dir, disk->path, NULL);
	return disk->lock >= 0;
}

/* Whether the log in a directory has that line: in its last file, or the one before if that was just begun. */
static bool log_has(int dir, const struct chain_head *line)
{
	char end[CHAIN_HEX + sizeof("\"h\":\"\"}\n")];
	struct segment *segments = NULL;
	size_t count = 0, len = 0;
	bool has = false;

	snprintf(end, sizeof(end), "\"h\":\"%s\"}\n", line->h);
	segments_find(dir, &segments, &count);
	for (size_t i = 0; !has && i < 2 && i < count; i++) {
		char *data = segment_load(dir, &segments[count - 1 - i], &len);

		has = data && memmem(data, len, end, strlen(end));
		free(data);
	}
	free(segments);
	return has;
}

void disk_leave(const struct disk *disk)
{
	int fd = file_open(disk->dir, DISK_LEFT, O_RDWR | O_CREAT);

	file_close(&fd);
}

/* Whether the log that the lock guards is still the one that is written. */
static bool is_left(int dir)
{
	int fd = file_open(dir, DISK_LEFT, O_RDONLY);
	const bool left = fd >= 0 || file_unreadable(errno);

	file_close(&fd);
	return left;
}

/* Somebody's holds are in this log: it is where the lock is, also if that was moved, or where the server before
 * went on when the lock's directory was gone. */
static void directory_follow(struct disk *disk, int lock, const struct chain_head *known)
{
	if (disk->dir >= 0 &&
		((directory_locked_by(disk->dir, lock) && !is_left(disk->dir)) ||
			log_has(disk->dir, known)))
		return;
	file_close(&disk->dir);
	disk->dir = directory_of(lock);
	if (disk->dir >= 0 && is_left(disk->dir))
		file_close(&disk->dir);
	disk->state = DISK_GONE;
}

bool disk_open(struct disk *disk, const char *path, int lock, const struct chain_head *known,
	uint64_t keep)
{
	*disk = (struct disk){.dir = -1, .lock = -1, .fd = -1, .reader = -1, .keep = keep};
	disk->held = lock;
	disk->path = strdup(path);
	if (disk->path)
		disk->dir = directory_open(path, !known);
	else
		message(LOG_ERR, "cannot open the log: not enough memory");
	if (disk->path && known)
		directory_follow(disk, lock, known);
	if (disk->dir >= 0 && lock_have(disk)) {
		unlinkat(disk->dir, DISK_LEFT, 0);
		if (!format_check(disk->dir, path)) {
			disk_close(disk);
			return false;
		}
		damage_names(disk);
		if (log_open(disk) && (disk->count > 0 || !known))
			return true;
	}
	if (known && disk->path && disk->count == 0)
		message(LOG_ERR,
			"the log for this mount is missing from %s; requests fail until it is "
			"restored; if a file system was mounted over it or a parent, unmount that; to list the mounts:\tfindmnt",
			disk->path);
	disk_close(disk);
	return false;
}

void disk_close(struct disk *disk)
{
	syncer_finish(&disk->syncer, true);
	file_close(&disk->reader);
	file_close(&disk->fd);
	file_close(&disk->lock);
	file_close(&disk->dir);
	spares_clear(&disk->spares);
	free(disk->segments);
	free(disk->path);
	*disk = (struct disk){.dir = -1, .lock = -1, .fd = -1, .reader = -1};
}

/* Cuts the last file off where the log ends. */
static int end_cut(struct disk *disk)
{
	const struct segment *last = disk_last(disk);
	const int err = segment_cut(disk->fd, last, last->size);

	disk->ragged = err != 0;
	disk->reserve.room = last->length;
	return err;
}

int disk_append(struct disk *disk, const char *data, size_t len)
{
	int err;

	if (disk->fd < 0 || disk->state == DISK_GONE)
		return ENOENT;
	if (disk->state == DISK_TORN)
		return disk->err;
	if (disk->ragged && (err = end_cut(disk)) != 0)
		return err;
	err = disk_last(disk)->length ? file_write_at(disk->fd, data, len, disk_last(disk)->size)
				      : file_write(disk->fd, data, len);
	disk->reserve.refused |= no_space(err);
	if (err == 0) {
		disk_last(disk)->size += len;
		disk->end += len;
	} else if (end_cut(disk) != 0 && disk->state == DISK_WHOLE) {
		/* Half a line stays: recovery sets it aside, and until then nothing is granted. */
		disk->state = DISK_TORN;
		disk->err = err;
	}
	return err;
}

void disk_cut(struct disk *disk, uint64_t offset)
{
	disk_last(disk)->size = offset - disk_last(disk)->start;
	disk->end = offset;
	if ((disk->err = end_cut(disk)) != 0 && disk->state == DISK_WHOLE)
		disk->state = DISK_TORN;
}

/* A descriptor to read a segment with; -1 with errno set. */
static int reader(struct disk *disk, const struct segment *segment)
{
	if (segment == disk_last(disk) && disk->fd >= 0)
		return disk->fd;
	if (disk->reader < 0 || disk->reader_start != segment->start) {
		file_close(&disk->reader);
		disk->reader = segment_open(disk->dir, segment, O_RDONLY);
		disk->reader_start = segment->start;
	}
	return disk->reader;
}

ssize_t disk_read(struct disk *disk, uint64_t offset, char *data, size_t len)
{
	size_t done = 0;

	while (done < len && offset + done < disk->end) {
		const uint64_t at = offset + done;
		const struct segment *segment = segments_at(disk->segments, disk->count, at);
		uint64_t left =
			segment && at < segment_end(segment) ? segment_end(segment) - at : 0;
		int fd = left ? reader(disk, segment) : -1;
		ssize_t got = -1;

		if (left > len - done)
			left = len - done;
		if (fd >= 0)
			got = file_read(fd, data + done, left, (off_t)(at - segment->start));
		if (got <= 0) /* a gap, or a file that was cut */
			return done ? (ssize_t)done : -1;
		done += (size_t)got;
	}
	return (ssize_t)done;
}

/* Whether the last file is what was written, and where a restart would find it. */
static bool last_there(const struct disk *disk)
{
	char name[SEGMENT_NAME];
	struct stat st;

	if (disk->fd < 0 || disk->end != segment_end(disk_last(disk)))
		return false;
	segment_name(disk_last(disk)->start, name);
	return directory_there(disk->dir, disk->path) &&
		file_same_name(disk->fd, disk->dir, name) && fstat(disk->fd, &st) == 0 &&
		((uint64_t)st.st_size == disk_last(disk)->size ||
			(uint64_t)st.st_size == segment_length(disk_last(disk)));
}

void disk_look(struct disk *disk)
{
	if (disk->fd >= 0 && disk->state == DISK_WHOLE && !last_there(disk))
		disk->state = DISK_GONE;
}

/* Whether another directory's last file is one of ours, or a copy: it begins with the same line. */
static bool segment_is_ours(struct disk *disk, int dir, const struct segment *segment)
{
	char theirs[512], ours[sizeof(theirs)];
	int fd = segment_open(dir, segment, O_RDONLY);
	const ssize_t len = fd >= 0 ? file_read(fd, theirs, sizeof(theirs), 0) : -1;

	file_close(&fd);
	return len > 0 && disk_read(disk, segment->start, ours, (size_t)len) == len &&
		memcmp(ours, theirs, (size_t)len) == 0;
}

/* The path leads to another directory by now: the log goes on there, if there is none, or an older copy of it. 0, or an
 * errno; EEXIST: there is another log. */
static int directory_change(struct disk *disk)
{
	struct segment *segments = NULL;
	size_t count = 0;
	int dir = open(disk->path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	const bool held = dir >= 0 && directory_locked_by(dir, disk->held);
	int lock = dir >= 0 && !held ? directory_try_lock(dir) : -1, err = errno;
	const bool locked = held || lock >= 0;

	if (!locked || !segments_find(dir, &segments, &count) ||
		(count > 0 &&
			(segment_end(&segments[count - 1]) > disk->end ||
				!segment_is_ours(disk, dir, &segments[count - 1])))) {
		err = locked ? EEXIST : err;
		free(segments);
		file_close(&lock);
		file_close(&dir);
		return err;
	}
	syncer_finish(&disk->syncer, true);
	file_close(&disk->reader);
	file_close(&disk->fd);
	file_close(&disk->lock);
	file_close(&disk->dir);
	free(disk->segments);
	disk->dir = dir;
	disk->lock = lock;
	disk->segments = segments;
	disk->count = count;
	disk->state = DISK_GONE;
	disk->damage.left = false;
	reserve_init(disk);
	return 0;
}

/* Quarantines a damaged end, if need be in the place of the oldest file. Returns 0 or an errno. */
static int damage_mend(struct disk *disk)
{
	/* Quarantining ends with a rename, so each retry would copy the damaged end in vain. */
	if (disk->damage.left && reserve_cannot_rename(disk))
		return ENOSPC;
	if (damage_settle(disk))
		return 0;
	int err = errno;

	if (no_space(err) && disk->count > 2 &&
		(err = reserve_take_oldest(disk, RESERVE_ASIDE)) == 0 && !damage_settle(disk))
		err = errno;
	return err;
}

/* Opens the last file once more if it could only be read. 0, or an errno. */
static int last_reopen(struct disk *disk)
{
	int fd, err;

	if ((fcntl(disk->fd, F_GETFL) & O_ACCMODE) != O_RDONLY)
		return 0;
	if ((fd = last_open(disk)) < 0)
		return errno;
	err = file_same(fd, disk->fd) ? 0 : ESTALE;
	file_close(&disk->fd);
	disk->fd = fd;
	if (err != 0)
		disk->state = DISK_GONE;
	return err;
}

int disk_mend(struct disk *disk)
{
	int err;

	if ((disk->state == DISK_GONE || disk->state == DISK_DOUBTED) &&
		!directory_there(disk->dir, disk->path) && (err = directory_change(disk)) != 0)
		return err;
	if ((err = damage_mend(disk)) != 0)
		return err;
	if (disk->state != DISK_GONE && (err = last_reopen(disk)) != 0)
		return err;
	if (disk->state == DISK_DOUBTED || (disk->state == DISK_GONE && !last_there(disk)))
		return ESTALE;
	if (disk->state == DISK_TORN && (err = end_cut(disk)) != 0)
		return err;
	disk->state = DISK_WHOLE;
	disk_look(disk);
	return disk->state == DISK_WHOLE ? reserve_renew(disk) : ENOENT;
}
