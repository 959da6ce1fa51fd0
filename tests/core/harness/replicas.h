/* A test world that also sends each event to the engines of other hosts. Each engine has a different amount of room for
 * the effects of one step. */
#ifndef TESTS_CORE_REPLICAS_H
#define TESTS_CORE_REPLICAS_H

#include "story.h"

/* Creates such a world. Only one can exist at a time. Destroying it checks the state. */
struct world *cluster_create(void);
void cluster_destroy(struct world *w);

/* Seeds everything that differs between the hosts. */
void cluster_seed(uint64_t value);

/* Replaces the engine of some host by one made from the world's saved state. */
void cluster_rejoin(const struct world *w, uint64_t dice);

/* Check that every host has logged and answered the same, and that it also has the same state. */
void check_logs(void);
void check_state(const struct world *w);

/* Returns what engine_save() writes. The caller frees it. */
char *saved(const struct engine *engine);

#endif
