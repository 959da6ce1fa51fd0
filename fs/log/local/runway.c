/* See runway.h. */
#include "runway.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/statvfs.h>

#include "disk.h"

#define STAT_BLOCK 512 /* the unit of st_blocks */

bool runway_fits(const struct disk *disk)
{
	struct statvfs fs;

	return fstatvfs(disk->dir, &fs) == 0 && (uint64_t)fs.f_bavail * fs.f_frsize >= RUNWAY_FREE;
}

void runway_allocate(const struct disk *disk, int fd, uint64_t from)
{
	if (disk->reserve.volume == VOLUME_XFS_PARENT && runway_fits(disk))
		fallocate(fd, FALLOC_FL_KEEP_SIZE, (off_t)from, RUNWAY_BYTES);
}

/* The end comes from the file's allocated size, because an earlier server may have made the runway. That size includes a
 * few blocks of the file's metadata, which the margin makes up for. */
uint64_t runway_end(const struct disk *disk)
{
	const struct segment *last = disk_last(disk);
	struct stat st;

	if (disk->reserve.volume != VOLUME_XFS_PARENT || last->length || runway_fits(disk) ||
		fstat(disk->fd, &st) != 0)
		return 0;
	const uint64_t end = (uint64_t)st.st_blocks * STAT_BLOCK;

	return end >= last->size + 2 * disk->reserve.margin ? end : 0;
}
