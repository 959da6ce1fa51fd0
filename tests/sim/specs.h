/* The lock specs that simulated processes ask for. Each seed uses only a part of them, so that its processes contend. */
#ifndef TESTS_SIM_SPECS_H
#define TESTS_SIM_SPECS_H

#include "world.h"

/* Returns true if this seed's processes use waiting leases, `every` and `latest`. */
bool specs_are_for_jobs(void);

/* Returns true if they also take several slots of a pool, and report outcomes. */
bool specs_are_for_pools(void);

/* Returns a spec for locks/. */
const char *spec_of_lock(void);

/* Returns a spec for locks/ or leases/ in such a seed, and stores which. */
const char *spec_of_job(enum place *place);

#endif
