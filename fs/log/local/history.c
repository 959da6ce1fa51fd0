/* Syncs the log's files, so that they survive a crash of the machine. See disk.h. */
#include <errno.h>
#include <fcntl.h>
#include <unistd.h>

#include "disk.h"
#include "fs/store/watermark.h"

int disk_settle(struct disk *disk, bool wait)
{
	int err;

	if (!disk->syncer.running)
		return 0;
	if ((err = syncer_finish(&disk->syncer, wait)) != 0) {
		if (disk->state != DISK_GONE)
			disk->state = DISK_DOUBTED;
		return err;
	}
	if (!disk->syncer.running && disk->count > 0 && disk->synced < disk_last(disk)->start)
		disk->synced = disk_last(disk)->start;
	return 0;
}

/* Syncs the log's last file. Returns 0 or an errno. After a failed sync it returns EIO without trying, since a second
 * sync may succeed without having written everything. */
static int last_sync(const struct disk *disk)
{
	if (disk->fd < 0 || disk->state == DISK_DOUBTED)
		return EIO;
	note_synced_write(disk->dir, disk->end);
	return fdatasync(disk->fd) == 0 ? 0 : errno;
}

int disk_sync(struct disk *disk)
{
	int err = disk_settle(disk, true);

	if (err != 0 || disk->synced == disk->end)
		return err;
	if ((err = last_sync(disk)) == 0)
		disk->synced = disk->end;
	else if (disk->state != DISK_GONE)
		disk->state = DISK_DOUBTED;
	return err;
}

bool disk_sync_behind(struct disk *disk)
{
	if (disk->synced == disk->end)
		return true;
	if (disk->syncer.running)
		return false;
	const int copy = fcntl(disk->fd, F_DUPFD_CLOEXEC, 0);

	if (copy >= 0)
		syncer_start(&disk->syncer, copy, -1, disk->dir, disk->end);
	return copy >= 0;
}
