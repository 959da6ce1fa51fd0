/* Syncs one file in the background, so that the server does not wait for the disk.
 *
 * A thread does it, and not io_submit(2): while the processors are busy, the kernel's workers get to a sync much later. */
#ifndef FS_SYNCER_H
#define FS_SYNCER_H

#include <pthread.h>
#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

struct syncer {
	pthread_t thread;
	bool running; /* the result of the last sync was not read yet */
	bool alone;   /* there was no thread to be had: the caller did the work */
	int file, dir;
	int err;      /* why the sync failed; 0: it did not */
	off_t size;   /* to shorten the file to first, or -1 */
	uint64_t end; /* the log offset for note_synced_write(), or 0 */
};

/* Starts to sync `file` (-1: none), which it closes then, and the names in `dir`, which must stay open until the end.
 * First frees what the file has past `size`, unless that is -1, and notes the log offset `end`, unless that is 0.
 * The sync before must have ended. If no thread can be started, the caller waits for the disk here. */
void syncer_start(struct syncer *syncer, int file, off_t size, int dir, uint64_t end);

/* Reads the result if the sync has ended; with `wait`, waits for that. Returns the errno of a failure, and 0 if there is
 * none, or none yet: then `running` is still true. */
int syncer_finish(struct syncer *syncer, bool wait);

#endif
