/* The processes that a break or an unlock will kill: the job of the `lokt guard` that has the hold, or runs under the lease. */
#ifndef TOOLS_VICTIMS_H
#define TOOLS_VICTIMS_H

#include <stdbool.h>
#include <stddef.h>

#include <cjson/cJSON.h>

#include "client/children.h"

#define VICTIMS_TEXT 400

/* Adds the processes that end if this holder of the lock `name` is broken, as far as this machine's /proc shows them. */
void victims_add(struct family *victims, const cJSON *holder, const char *name);

/* Writes "pid 12 (make all), pid 13 (cc x.c) and 4 more", and frees the list. Returns false if it is empty. */
bool victims_spell(char out[VICTIMS_TEXT], struct family *victims);

/* Writes the list of processes that end if this holder of the lock `name` is broken, in the format of victims_spell().
 * Returns false if there are none. */
bool victims_name(char out[VICTIMS_TEXT], const cJSON *holder, const char *name);

/* The processes that run under a lease by guard --under-lease. Each text is as from victims_spell(), or "". */
struct lease_job {
	char killed[VICTIMS_TEXT]; /* the processes that are killed when the lease ends */
	/* The processes under --on-lost warn, which keep running when the lease ends. */
	char warned[VICTIMS_TEXT];
	/* True if a process in `killed` has inherited the lease's descriptor, which means that its guard ran without
	 * --close. */
	bool inherits;
};

/* Fills in `job` with the processes that run under a lease. `lease` is one of the holders of the lock `name`. */
void lease_job_find(struct lease_job *job, const cJSON *lease, const char *name);

#endif
