/* Keeps the log going on a full XFS with parent pointers.
 *
 * Such a file system needs free blocks for every rename, so on a full disk the log cannot move on to a reserve file. Instead the
 * last file gets a runway: 16 MiB that are allocated past its margin, which is enough for over 20,000 runs of a job. While the
 * disk has no room for the next file's runway, the log stays in this file. When the runway is used up, reserve.h applies.
 *
 * The runway does not help against a user's quota, since statvfs(3) shows the disk's free space and not what the quota leaves. */
#ifndef FS_RUNWAY_H
#define FS_RUNWAY_H

#include <stdbool.h>
#include <stdint.h>

#define RUNWAY_BYTES (16 << 20)
#define RUNWAY_FREE (24 << 20) /* the free space that it takes to allocate one */

struct disk;

/* Returns true if the disk has room for another runway. */
bool runway_fits(const struct disk *disk);

/* Allocates a runway from the offset `from` of the log file `fd`, if the file system needs one and it fits. A failure is
 * ignored, since the file still has its margin. */
void runway_allocate(const struct disk *disk, int fd, uint64_t from);

/* If the log has to stay in its last file to keep that file's runway, returns the offset at which the runway ends. Returns 0 if
 * the file has no runway left, or if the next file could get one. */
uint64_t runway_end(const struct disk *disk);

#endif
