/* Tells a job its slots, in LOKT_SLOT and LOKT_SLOT_pool. `slots` is a JSON object that has the job's slots for each pool, in
 * the order of the pools' names: {"board":"usb0,usb1","testdb":"a"}. */
#ifndef TOOLS_JOB_SLOTS_H
#define TOOLS_JOB_SLOTS_H

#include <cjson/cJSON.h>

struct request;

/* Adds to `slots` what a job with this request gets of `hold`, which is the line of a hold or a holder in a lock's status. If
 * the hold has more than the job asks for, it gets the slots that it names, and then the first ones.
 *
 * A status may have the numbers of its own lock alone, so give that lock as `name`. For a line, `name` is NULL. */
void job_slots_add(
	cJSON *slots, const cJSON *hold, const char *name, const struct request *request);

/* Empties `slots`. */
void job_slots_clear(cJSON *slots);

/* Sets the variables. An outer guard's LOKT_SLOT is not this job's, but its LOKT_SLOT_pool stays unless the job has that pool
 * too. Returns 0 or an errno. */
int job_slots_export(const cJSON *slots, const struct request *request);

/* Returns the slots that an outer guard has of a pool, as in LOKT_SLOT_pool, or NULL. */
const char *job_slots_outer(const char *pool);

#endif
