/* Chooses the specs (lock names with options) that simulated processes ask for. Each seed uses only a few specs, so that
 * its processes compete for the same locks. */
#ifndef TESTS_SIM_SPECS_H
#define TESTS_SIM_SPECS_H

#include "world.h"

/* Returns true if this seed's processes wait for leases, and use the options `every` and `latest`. */
bool specs_are_for_jobs(void);

/* Returns true if this seed's processes take several slots of a pool at once, and report exit codes. specs_are_for_jobs()
 * is then true as well. */
bool specs_are_for_pools(void);

/* Returns a random file name to open in locks/: a lock name, possibly with options. */
const char *spec_of_lock(void);

/* Returns a random file name to open in locks/ or leases/, and stores the folder in `place`. It is for seeds where
 * specs_are_for_jobs() is true. */
const char *spec_of_job(enum place *place);

#endif
