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

/* A job for the worker thread: writing a range of the backlog to the disk. */
struct copy_job {
	struct disk *disk;
	const struct backlog *backlog;
	/* The range of log offsets that is still to be written. `from` advances with each write. */
	uint64_t from, to;
	struct seams seams;
	/* When the job last checked that the log's newest file is still in the state directory. */
	uint64_t looked_ns;
	int err;     /* the errno of the last write to the log; 0 if it succeeded */
	bool ending; /* as in struct journal */
	/* True if the job also writes `member` to the state file "cluster", after the log lines. */
	bool saves;
	struct member member;
	int member_err; /* the errno of the last attempt to write that file; 0 if it succeeded */
};

/* The state of the background writing of a host's audit log. All times are on CLOCK_MONOTONIC. */
struct copier {
	struct worker worker;
	struct backlog *backlog;
	/* True if the newest log lines were dropped, because the backlog was full. */
	bool dropped;
	/* True if the state file "cluster" may differ from `member`, and no job has been started yet to write it. */
	bool unsaved;
	struct member member; /* `member.cluster` is 0 until the host knows its cluster */
	uint64_t check_ns;    /* when to compare that file with `member` next */

	bool lent;
	uint64_t lent_ns; /* when the worker thread was given its current or last job */
	uint64_t due_ns;  /* the earliest time for the next job that writes log lines */
	uint64_t look_ns; /* when journal_copy_run() must be called next */
	uint64_t patience_ns;
	/* How long the server has waited for the worker thread since the last journal_copy_run(). */
	uint64_t waited_ns;
	/* The number of times that the server has given up waiting for the disk. */
	uint64_t refusals;
	/* True if the server has given up waiting for the disk since it last woke the log's readers. They must be woken
	 * to try again. */
	bool awaited;
	/* True if the operator has been warned that the disk does not respond. */
	bool stalled;

	/* The server uses the next four members in place of journal::disk while the worker thread has the disk. `first`
	 * is the log's oldest offset. */
	uint64_t first;
	struct journal_space space;
	/* Holds the pins of the log's readers (the ranges that they still want) while the worker thread has the disk.
	 * Its list of files stays empty. */
	struct spares pins;
	/* A pin that covers the whole log. It replaces the readers' pins while the worker thread has the disk, so that
	 * deleted files stay readable. */
	struct pin all;

	/* While the worker thread has a job, only that thread may touch the members from here on. */
	struct copy_job job;
	struct errand errand;
	ssize_t result;
	int result_errno;
	char *buffer; /* the data that the current errand reads or writes; owned */
	size_t room;
};

/* Runs a struct copy_job in the worker thread: writes its log lines to the disk, and stops writing at the first error. */
void copy_job_run(void *job);

/* Starts the thread that writes the backlog to the disk. Returns false, with errno set, if that fails. */
bool copier_open(struct journal *journal, struct backlog *backlog, uint64_t patience_ns);

/* Writes the rest of the backlog to the disk, however long that takes, and ends the worker thread. */
void copier_close(struct journal *journal);

/* Waits until the worker thread is idle, so that the server may use the disk, and returns true. Gives up after
 * copier::patience_ns at most, counts that in copier::refusals, and returns false. */
bool copier_reclaim(struct journal *journal);

/* Waits without a time limit until the worker thread is idle, so that the server may use the disk. */
void copier_await(struct journal *journal);

#endif
