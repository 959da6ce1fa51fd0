/* A run: workers paint a mosaic while the coordinator shows the progress, and then verifies the result. */
#ifndef MOSAIC_RUN_H
#define MOSAIC_RUN_H

#include <stdbool.h>
#include <stdint.h>

#include "mosaic/board.h"
#include "mosaic/crew.h"
#include "mosaic/hooks.h"
#include "mosaic/reports.h"
#include "mosaic/watch.h"

struct mosaic;
struct plan;
struct private;

struct run {
	const struct mosaic *mosaic;
	const struct plan *plan;
	struct private *private; /* the demo's own lock service; NULL: there is none */
	struct crew crew;
	struct board board;
	struct reports reports;
	struct watch watch;
	struct hooks hooks;
	int64_t start_ms;
	uint32_t frames, slowest_ms; /* frames drawn, and the longest time between two */
	int stopped; /* the exit code of a run that was stopped; 0: it was not stopped */
};

/* Paints the mosaic as planned and verifies it. Its files must exist. Returns the exit code: 0 verified, 1 not verified,
 * 128+n stopped by signal n (130 also for the key q). Sets `*seen` to true if everything that the plan expects was seen.
 * `private` may be NULL. No worker is left when it returns. */
int run_mosaic(
	const struct mosaic *mosaic, const struct plan *plan, struct private *private, bool *seen);

#endif
