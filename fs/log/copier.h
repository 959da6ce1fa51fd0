/* Does the disk I/O of a cluster's host in a worker thread, so that a stalled disk cannot cost the host its session.
 *
 * New lines go to the backlog in the carry, where readers and the next server find them. The worker writes them to the
 * disk. It also saves the file "cluster" and runs errands, such as a read of older lines. While the worker has a job,
 * journal::disk is *lent* to it, and the server's thread does not touch the disk. The server's thread waits for the
 * worker only for a request that needs the disk, and at most for copier::patience_ns. Only fs/log/ includes this. */
#ifndef FS_COPIER_H
#define FS_COPIER_H

#include "fs/system/worker.h"
#include "journal.h"

/* A job that writes a part of the backlog. */
struct copy_job {
	struct disk *disk;
	const struct backlog *backlog;
	uint64_t from, to; /* `from` advances with each write */
	struct seams seams;
	uint64_t looked_ns; /* when the directory was last checked */
	int err;            /* why the last write failed, or 0 */
	bool saves;         /* `member` is saved after the lines */
	struct member member;
};

/* All times are on CLOCK_MONOTONIC. */
struct copier {
	struct worker worker;
	struct backlog *backlog;
	bool dropped; /* the backlog had no room for the last lines */
	bool unsaved; /* `member` is newer than the file and the job */
	struct member member;

	bool lent;
	uint64_t lent_ns; /* since when */
	uint64_t due_ns;  /* the next job that writes lines begins no sooner */
	uint64_t look_ns; /* as journal_copy_deadline() */
	uint64_t patience_ns;
	uint64_t waited_ns; /* since the last journal_copy_run() */
	uint64_t refusals;  /* as journal_refusals() */
	bool awaited;       /* one was counted since readers were last woken */
	bool stalled;       /* the operator has been warned of that */

	/* These stand for the disk while it is lent. */
	uint64_t first;
	struct journal_space space;
	struct spares pins; /* has no files */
	struct pin all;     /* the disk's only pin meanwhile */

	/* These belong to the worker while the disk is lent. */
	struct copy_job job;
	struct errand errand;
	ssize_t result;
	int result_errno;
	char *buffer; /* for the errand's bytes; owned */
	size_t room;
};

/* Is the job. It stops at the first line that cannot be written. */
void copy_job_run(void *job);

/* Starts the worker. Returns false with errno set. */
bool copier_open(struct journal *journal, struct backlog *backlog, uint64_t patience_ns);

/* Writes all that is left, however long that takes, and ends the worker. */
void copier_close(struct journal *journal);

/* Returns true once the disk is not lent. Counts a refusal and returns false if the patience ends first. */
bool copier_reclaim(struct journal *journal);

/* The same without a limit. */
void copier_await(struct journal *journal);

#endif
