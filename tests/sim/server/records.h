/* Declares the random actions of simulated processes on job records, and the checks of those records. */
#ifndef TESTS_SIM_RECORDS_H
#define TESTS_SIM_RECORDS_H

#include <string.h>

#include "world.h"

/* Defined in records.c: */

/* Returns true if this seed tests job records. Its processes then watch jobs, report exit codes, delete job records and
 * read jobs.json. */
bool records_are_used(void);

/* Returns text to append to this seed's mount options: a small limit such as ",max_jobs=1/2", or "". It is always "" unless
 * records_are_used(). */
const char *records_options(void);

/* Decides at random whether the simulation should now break a working disk or repair a failing one. Returns true if so.
 * Always returns false unless records_are_used(). */
bool records_want_disk(void);

/* Randomly adds the option `overdue=` to a lock's `spec`, but only if records_are_used(). Returns the new spec, which is
 * stored in `text`, or else `spec` itself. */
const char *spec_with_watch(const char *spec, char text[TEXT]);

/* If records_are_used(), sometimes has `thread` delete a job record, open jobs.json, or finish a job by reporting its exit
 * code or closing its lock. Returns false if it did nothing. */
bool records_act(struct process *process, struct thread *thread);

/* If records_are_used(), starts a process that reads jobs.json, at most once after each server start. Returns false if it
 * started no process. */
bool records_audit(void);

/* Called when a system call of `thread` has returned. If `process` has jobs.json open, has the thread read that file, or
 * close it if it has been read. */
void records_continue(struct process *process, struct thread *thread);

/* Returns true while the simulated disk fails all writes or all syncs. */
static inline bool disk_is_failing(void)
{
	return world->faults.full || world->faults.sync_bad;
}

/* Returns true if the open file `file` is jobs.json. */
static inline bool file_has_jobs(const struct file *file)
{
	return file->place == AT_ROOT && strcmp(file->text, "jobs.json") == 0;
}

/* Defined in judge_records.c: */

/* Checks the audit line with the number `seq`, and applies it to the reference model of the job records (fold.h). */
void records_line(struct json line, uint64_t seq);

/* Rolls the reference model of the job records back to the audit line with the number `seq`, dropping all later lines. */
void records_roll_back(uint64_t seq);

/* Called when `thread` begins a system call. Saves in thread::job which answers the job records allow at this moment, for
 * example whether the job has a record. records_answered() later checks the answer against these notes. */
void records_asked(const struct process *process, struct thread *thread);

/* Checks that the result `err` of a system call of `thread` agrees with the job records. If the call was a read, `data` is
 * the text that it returned. */
void records_answered(const struct process *process, const struct thread *thread,
	const struct request *request, int err, struct json data);

/* If the waiting `request` has the option `overdue`, checks that the audit log shows its job as watched. Called when the
 * server is idle. */
void records_rest(const struct request *request);

#endif
