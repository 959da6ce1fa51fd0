/* The next file of the log, and the end of the oldest. See disk.h. */
#include "disk.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "fs/store/quarantine.h"
#include "fs/store/state_file.h"

#define SEGMENTS 8                     /* at least, that the kept history is divided into */
#define SEGMENT_MOST (2 * 1024 * 1024) /* of history: a new daemon has to read all of the last */
#define PATIENCE                                                                                   \
	4 /* a segment may get this many times as long before the server waits for a slow disk */

bool disk_full(const struct disk *disk)
{
	const uint64_t one =
		disk->keep / SEGMENTS < SEGMENT_MOST ? disk->keep / SEGMENTS : SEGMENT_MOST;
	const uint64_t most = disk->syncer.running ? PATIENCE * one : one;
	struct segment *segment = disk->count ? disk_last(disk) : NULL;

	if (!segment)
		return true;
	if (segment->size >= most && segment->checkpoint == 0)
		segment_measure(disk->dir, segment);
	/* A state that is longer than a segment must not be written more often than it is worth. */
	return segment_history(segment) >= most && segment_history(segment) >= segment->checkpoint;
}

/* Deletes the oldest segments while the rest is history enough: never the newest that is safe. What an earlier daemon
 * left is not measured, since there may be thousands: such a file counts with its checkpoint, which as a rule is half of
 * it at most. */
static void trim(struct disk *disk)
{
	uint64_t history = 0;
	size_t gone = 0;

	for (size_t i = 0; i < disk->count; i++)
		history += segment_history(&disk->segments[i]);
	while (gone + 1 < disk->count && disk->segments[gone + 1].start < disk->synced &&
		history - segment_history(&disk->segments[gone]) >= disk->keep) {
		history -= segment_history(&disk->segments[gone]);
		if (disk->reader_start <= disk->segments[gone].start)
			file_close(&disk->reader);
		spares_delete(&disk->spares, disk->dir, &disk->segments[gone++], disk->keep);
	}
	disk->count -= gone;
	memmove(disk->segments, disk->segments + gone, disk->count * sizeof(*disk->segments));
}

/* Writes a complete file under DISK_NEW. Its descriptor; -1 with errno set. */
static int new_write(struct disk *disk, const char *data, size_t len, bool safe)
{
	char aside[ASIDE_NAME];
	int fd, err;

	if (file_odd(disk->dir, DISK_NEW))
		aside_move(disk->dir, DISK_NEW, aside);
	unlinkat(disk->dir, DISK_NEW, 0);
	fd = file_open(disk->dir, DISK_NEW, O_RDWR | O_APPEND | O_CREAT | O_EXCL);
	if (fd < 0)
		return -1;
	err = file_write(fd, data, len);
	if (err == 0 && safe && fsync(fd) != 0)
		err = errno;
	if (err != 0) {
		file_close(&fd);
		errno = err;
	}
	return fd;
}

/* Gives the new file its name. 0, or an errno and it has none. */
static int new_name(struct disk *disk, const struct segment *segment, bool safe)
{
	char name[SEGMENT_NAME];
	int err;

	segment_name(segment->start, name);
	if ((err = file_rename(disk->dir, DISK_NEW, name)) != 0)
		return err;
	if (safe && fsync(disk->dir) != 0) {
		err = errno;
		if (unlinkat(disk->dir, name, 0) != 0) /* or it would be recovered from */
			disk->state = DISK_DOUBTED;
		return err;
	}
	return 0;
}

/* Waits for what has to be safe before a new file is begun. A log whose sync failed cannot be made safe any more: then the
 * new file stands for it. Returns 0 or an errno. */
static int before_sync(struct disk *disk, bool safe)
{
	if (disk->state == DISK_WHOLE)
		return safe ? disk_sync(disk) : disk_settle(disk, true);
	syncer_finish(&disk->syncer, true);
	return 0;
}

int disk_rotate(struct disk *disk, const char *data, size_t len, bool safe)
{
	const struct segment segment = {.start = disk->end, .size = len, .checkpoint = len};
	int fd, err;

	if ((err = before_sync(disk, safe)) != 0)
		return err;
	if (!segments_add(&disk->segments, &disk->count, &segment))
		return ENOMEM;
	disk->count--;
	if ((fd = new_write(disk, data, len, safe)) < 0)
		return errno;
	if ((err = new_name(disk, &segment, safe)) != 0) {
		file_close(&fd);
		return err;
	}
	disk->count++;
	disk->end += len;
	if (safe) {
		disk->synced = disk->end;
		file_close(&disk->fd);
	} else {
		syncer_start(&disk->syncer, disk->fd, disk->dir);
	}
	disk->fd = fd;
	disk->state = DISK_WHOLE;
	trim(disk);
	return 0;
}
