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

/* Does both for one holder. */
bool victims_name(char out[VICTIMS_TEXT], const cJSON *holder, const char *name);

/* The processes that run under a lease by guard --under-lease. Each text is as from victims_spell(), or "". */
struct lease_job {
	char killed[VICTIMS_TEXT]; /* these end with the lease */
	char warned[VICTIMS_TEXT]; /* these continue without it, under --on-lost warn */
	bool inherits; /* a killed one has the lease's descriptor, so its guard lacks --close */
};

/* Finds them for a holder of the lock `name` that is a lease. */
void lease_job_find(struct lease_job *job, const cJSON *lease, const char *name);

#endif
