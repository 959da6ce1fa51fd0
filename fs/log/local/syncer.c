/* See syncer.h. */
#include "syncer.h"

#include <errno.h>
#include <unistd.h>

#include "core/base/precondition.h"
#include "fs/store/state_file.h"
#include "fs/store/watermark.h"

static void *sync_both(void *context)
{
	struct syncer *syncer = context;

	if (syncer->size >= 0)
		file_shorten(syncer->file, (uint64_t)syncer->size);
	if (syncer->end > 0)
		note_synced_write(syncer->dir, syncer->end);
	if ((syncer->file >= 0 && fdatasync(syncer->file) != 0) || fsync(syncer->dir) != 0)
		syncer->err = errno;
	file_close(&syncer->file);
	return NULL;
}

void syncer_start(struct syncer *syncer, int file, off_t size, int dir, uint64_t end)
{
	precondition(!syncer->running);
	precondition(dir >= 0);
	precondition(size < 0 || file >= 0);
	*syncer = (struct syncer){
		.running = true, .file = file, .size = size, .dir = dir, .end = end};
	syncer->alone = pthread_create(&syncer->thread, NULL, sync_both, syncer) != 0;
	if (syncer->alone)
		sync_both(syncer);
}

int syncer_finish(struct syncer *syncer, bool wait)
{
	if (!syncer->running)
		return 0;
	if (!syncer->alone && wait)
		pthread_join(syncer->thread, NULL);
	else if (!syncer->alone && pthread_tryjoin_np(syncer->thread, NULL) != 0)
		return 0;
	syncer->running = false;
	return syncer->err;
}
