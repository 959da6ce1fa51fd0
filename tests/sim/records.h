/* The records of jobs in a simulation: what processes do with them, and their judge. */
#ifndef TESTS_SIM_RECORDS_H
#define TESTS_SIM_RECORDS_H

#include <string.h>

#include "world.h"

/* records.c */

/* Returns true if this seed's processes set watches, report outcomes, forget jobs and read jobs.json. */
bool records_are_used(void);

/* Returns extra mount options for this seed, each after a comma: a small max_jobs, or "". Always "" unless
 * records_are_used(). */
const char *records_options(void);

/* Returns true if the next step should make the disk fail, or repair it. Always false unless records_are_used(). */
bool records_want_disk(void);

/* Returns `spec`. If records_are_used(), sometimes returns a copy in `text` instead, with a watch (`overdue=`) added. */
const char *spec_with_watch(const char *spec, char text[TEXT]);

/* If records_are_used(), sometimes has `thread` forget a job, open jobs.json or end a job. Returns false if it did
 * nothing. */
bool records_act(struct process *process, struct thread *thread);

/* If records_are_used(), starts a process that reads jobs.json, once in the life of each server. Returns false if it
 * started none. */
bool records_audit(void);

/* Takes the next step after a call of `thread` has ended. If its process has jobs.json open, reads that file, or closes
 * it after the read. */
void records_continue(struct process *process, struct thread *thread);

/* Returns true if each write or each sync fails. */
static inline bool disk_is_failing(void)
{
	return world->faults.full || world->faults.sync_bad;
}

/* Returns true for an open jobs.json. */
static inline bool file_has_jobs(const struct file *file)
{
	return file->place == AT_ROOT && strcmp(file->text, "jobs.json") == 0;
}

/* judge_records.c */

/* Checks the audit line with the number `seq`, and applies it to the model of the job records (fold.h). */
void records_line(struct json line, uint64_t seq);

/* Forgets the lines after `seq`. */
void records_roll_back(uint64_t seq);

/* Notes the state of the job records when `thread` begins a call, so that the answer can be checked later. */
void records_asked(const struct process *process, struct thread *thread);

/* Checks the answer `err` to a call of `thread` against the job records. `data` is what a read has returned. */
void records_answered(const struct process *process, const struct thread *thread,
	const struct request *request, int err, struct json data);

/* Checks that the log has the watch that a waiting request asked for. Called when the server is idle. */
void records_rest(const struct request *request);

#endif
