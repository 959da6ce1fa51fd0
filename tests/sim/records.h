/* The records of jobs in a simulation: what processes do with them, and their judge. */
#ifndef TESTS_SIM_RECORDS_H
#define TESTS_SIM_RECORDS_H

#include <string.h>

#include "world.h"

/* records.c */

/* Returns true if this seed's processes set watches, report outcomes, forget jobs and read jobs.json. */
bool records_are_used(void);

/* Returns the mount options of such a seed, each after a comma. */
const char *records_options(void);

/* Returns true if the next step of such a seed is to make the disk fail, or to mend it. */
bool records_want_disk(void);

/* Returns a spec, to which such a seed sometimes adds a watch in `text`. */
const char *spec_with_watch(const char *spec, char text[TEXT]);

/* Lets a thread of such a seed forget a job, read jobs.json or end a job. Returns false if it is to do something else. */
bool records_act(struct process *process, struct thread *thread);

/* Has a new process read jobs.json, once for each server. Returns false if none does. */
bool records_audit(void);

/* Continues after a thread's call has ended: it reads a jobs.json that it has opened, and closes it. */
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

/* Judges a line of the log, and folds it. */
void records_line(struct json line, uint64_t seq);

/* Forgets the lines after `seq`. */
void records_roll_back(uint64_t seq);

/* A thread begins a call; it is answered; it waits while the server rests. */
void records_asked(const struct process *process, struct thread *thread);
void records_answered(const struct process *process, const struct thread *thread,
	const struct request *request, int err, struct json data);
void records_rest(const struct request *request);

#endif
