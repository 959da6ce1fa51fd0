/* Tells a job its slots, in LOKT_SLOT and LOKT_SLOT_pool. */
#ifndef TOOLS_JOB_SLOTS_H
#define TOOLS_JOB_SLOTS_H

#include "client/view/view.h"
#include "core/base/array.h"

struct request;

/* A job's slots in one pool, such as "usb0,usb1". The strings last until str_release(). */
struct job_pool {
	const char *name, *slots;
};

/* A job's pools, in the order of their names. It starts as zeros. */
struct job_slots {
	ARRAY(struct job_pool);
};

/* Adds to `slots` what a job with this request gets of `hold`, which is the line of a hold or a holder in a lock's status. If
 * the hold has more than the job asks for, it gets the slots that it names, and then the first ones.
 *
 * A status may have the numbers of its own lock alone, so give that lock as `name`. For a line, `name` is NULL. */
void job_slots_add(struct job_slots *slots, const struct party *hold, const char *name,
	const struct request *request);

/* Empties `slots`, and frees its memory. */
void job_slots_clear(struct job_slots *slots);

/* Sets the variables. An outer guard's LOKT_SLOT is not this job's, but its LOKT_SLOT_pool stays unless the job has that pool
 * too. Returns 0 or an errno. */
int job_slots_export(const struct job_slots *slots, const struct request *request);

/* Returns the slots that an outer guard has of a pool, as in LOKT_SLOT_pool, or NULL. */
const char *job_slots_outer(const char *pool);

#endif
