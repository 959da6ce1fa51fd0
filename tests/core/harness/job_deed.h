/* Lets tests of the engine run jobs and inspect the job records. */
#ifndef TESTS_CORE_JOB_DEED_H
#define TESTS_CORE_JOB_DEED_H

#include "story.h"

#define HOUR (3600 * 1000ULL)
#define DAY (24 * HOUR)
#define SUCCESS OUTCOME_EXIT
#define FAILURE (OUTCOME_EXIT + 3)
#define TROUBLE "\"trouble\":true"
#define MOUNT_OWNER 1015 /* uid of the mount's owner, the user `ops` */

/* Reports `outcome` as the job's exit code or signal, and releases the hold of request `id`. The request must have been
 * granted. */
void ends(struct world *world, uint64_t id, uint32_t outcome);

/* Simulates one run of a job: user `who` takes the free lock `spec`, reports `outcome` as the exit code or signal, and
 * releases the lock. */
void runs(struct world *world, const char *who, const char *spec, uint32_t outcome);

/* Returns true if the text of jobs/`name` contains `wanted`. If `name` is NULL, searches the records of all jobs. */
bool shows(const struct world *world, const char *name, const char *wanted);

/* Returns true if jobs/`name` shows a job in trouble. If `name` is NULL, looks at all jobs. Also checks that the job
 * records survive a replay of the audit log, both before and after a checkpoint. */
bool in_trouble(struct world *world, const char *name);

#endif
