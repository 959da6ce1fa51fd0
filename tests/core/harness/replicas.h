/* Lets a test send each event to several replica engines as well as to its own, as in a cluster. The replicas differ in how
 * many audit lines and answers they can buffer in one step. */
#ifndef TESTS_CORE_REPLICAS_H
#define TESTS_CORE_REPLICAS_H

#include "story.h"

/* cluster_create() returns a test world that also sends each event to replica engines. Only one such world can exist at a
 * time. cluster_destroy() checks that all engines have the same state, and frees the world. */
struct world *cluster_create(void);
void cluster_destroy(struct world *w);

/* Seeds the random numbers that decide how much buffer space each replica engine has in each step. */
void cluster_seed(uint64_t value);

/* Replaces one replica engine, which `dice` selects, with a new engine that is loaded from the saved state of `w`. */
void cluster_rejoin(struct world *w, uint64_t dice);

/* check_logs() checks that each replica engine has given the same audit lines and answers as the test's own engine.
 * check_state() also checks that their saved states are equal. */
void check_logs(void);
void check_state(const struct world *w);

/* Returns what engine_save() writes. The caller frees it. */
char *saved(const struct engine *engine);

#endif
