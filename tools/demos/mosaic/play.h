/* A whole performance: a lock service, a mosaic, a verdict; one scenario, or all. */
#ifndef MOSAIC_PLAY_H
#define MOSAIC_PLAY_H

#include <stdbool.h>

#include "mosaic/hosts.h"

struct mosaic;
struct plan;

/* Where the lock service is to be. */
struct stage {
	const char *mounts[HOSTS_MAX + 1]; /* each --mount, then NULL */
	bool private;                      /* one of our own, whatever there is */
};

/* Plays what the plan says with the mosaic, whose places and hosts are found here. Returns the exit
 * code of the command. */
int play(struct mosaic *mosaic, struct plan *plan, const struct stage *stage);

#endif
