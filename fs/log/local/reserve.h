/* Disk space that the log owns before it needs it.
 *
 * A program that fills the disk takes every block that is freed, so the log never frees a block to ask for it again.
 *
 *   1. The last file has a margin: blocks allocated past its last line. The next batches cannot fail for lack of space.
 *   2. Two reserve files have room for a checkpoint and for lines after it. They grow before the last file does.
 *   3. If the margin cannot be renewed, the next file is written over a reserve file, or else over the oldest file of the
 *      log. It keeps its length, and lines replace its padding: see segment.h.
 *   4. If no such file holds the state, the journal is down, and only the ends of holds use the margin.
 *
 * A lack of inodes and a quota count as a full disk. A copy-on-write file system needs free blocks to overwrite a file, so
 * there the log depends on the blocks that it frees. */
#ifndef FS_RESERVE_H
#define FS_RESERVE_H

#include <errno.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* A file that reserves space for quarantining a torn end of the log. */
#define RESERVE_ASIDE "reserve.0"

struct disk;
struct segment;

struct reserve {
	uint64_t margin;  /* bytes that the last file needs past its last line */
	uint64_t room;    /* bytes from the start of the last file that are known to be allocated */
	uint64_t each;    /* bytes that both reserve files are known to have, or 0 */
	uint64_t dropped; /* bytes of history that this server has given up for lack of space */
	uint64_t reused;  /* number of files that this server has overwritten to continue the log */
	/* Time of the last warning about a full disk, on CLOCK_MONOTONIC; 0 if there was none. */
	uint64_t told_ns;
};

/* Returns true if this errno means a full disk. */
static inline bool no_space(int err)
{
	return err == ENOSPC || err == EDQUOT;
}

/* Chooses the margin for disk::dir, and forgets what was allocated. */
void reserve_init(struct disk *disk);

/* Allocates disk space for the reserve files, and then for the margin past the last line of the log file `fd`. That file
 * has `size` bytes of lines, of which its first line has `checkpoint`. `*room` is how many bytes of the file are
 * allocated, and is raised. Returns 0, or an errno for which no_space() is true. */
int reserve_extend(struct disk *disk, int fd, uint64_t size, uint64_t checkpoint, uint64_t *room);

/* Allocates more space past the end of the log's last file, if less than reserve::margin is left. Returns 0, or an errno
 * for which no_space() is true. After such an error the log needs a new file. */
int reserve_renew(struct disk *disk);

/* Overwrites a reserve file with `data` and padding, and syncs it. If no reserve file is long enough, gives up the log's
 * oldest files to get one. Stores the file's `name` and `length`. Returns its descriptor, or -1 with errno set. */
int reserve_reuse(
	struct disk *disk, const char *data, size_t len, const char **name, uint64_t *length);

/* Gives up the oldest file of the log: renames it to `name`, or deletes it if that is NULL. There must be a newer one.
 * Returns 0 or an errno. */
int reserve_take_oldest(struct disk *disk, const char *name);

/* Turns a segment that has left the log's history into a reserve file, if the disk has no room to allocate that reserve
 * file. Returns true if it has taken the segment, and false if the reserve does not need it. */
bool reserve_adopt(struct disk *disk, const struct segment *segment);

/* Counts history that is given up for lack of space, and warns the operator once a minute. */
void reserve_report(struct disk *disk, uint64_t dropped);

/* Returns true if so little of the disk is free that the log should stop growing. */
bool reserve_disk_is_low(const struct disk *disk);

/* Returns true if the log's own files have room for a larger checkpoint, so that the engine's state may grow even on a
 * full disk. */
bool reserve_fits_more(const struct disk *disk);

#endif
