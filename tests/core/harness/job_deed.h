/* Helpers with which engine tests run jobs and inspect the job records. */
#ifndef TESTS_CORE_JOB_DEED_H
#define TESTS_CORE_JOB_DEED_H

#include "story.h"

#define HOUR (3600 * 1000ULL)
#define DAY (24 * HOUR)
#define SUCCESS OUTCOME_EXIT
#define FAILURE (OUTCOME_EXIT + 3)
#define TROUBLE "\"trouble\":true"
#define MOUNT_OWNER 1015 /* uid of the mount's owner, the user `ops` */

/* Ends the hold of a request, which must have been granted. */
void ends(struct world *world, uint64_t id, uint32_t outcome);

/* Takes a lock that is free, and ends that hold. */
void runs(struct world *world, const char *who, const char *spec, uint32_t outcome);

/* Returns true if the records in a file of jobs/, or with NULL all records, contain this text. */
bool shows(const struct world *world, const char *name, const char *wanted);

/* Returns true if a job in jobs/`name`, or any job if `name` is NULL, is in trouble. Also checks that a replay of the log
 * and a checkpoint each give the same job records. */
bool in_trouble(struct world *world, const char *name);

#endif
