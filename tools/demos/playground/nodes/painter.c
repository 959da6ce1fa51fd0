/* See painter.h. */
#include "painter.h"

#include <signal.h>
#include <stdio.h>

#include "parts.h"
#include "plumbing.h"
#include "base/system.h"

#define GRACE_MS 1000 /* from SIGTERM to SIGKILL */

/* Executes `lokt demo mosaic` with the settings of `run`. Each tile has 2 by 2 pixels and is written in two chunks, so
 * a worker pauses once for `tile_ms` while it holds the lock. */
static _Noreturn void painter_run(const struct board_run *run)
{
	char grid[32], workers[16], seed[16], rest[16], dir[PATH_MAX], mounts[NODES][PATH_MAX];
	const char *argv[32] = {"lokt", "demo", "mosaic", "--name", MOSAIC_LOCK, "--dir",
		board_path(dir, MOSAIC_DIR), "--grid", grid, "--workers", workers, "--seed", seed,
		"--order=hilbert", "--tile=2", "--chunk-size=6", "--chunk-delay", rest,
		"--tile-delay=0", "--ttl=10s", "--timeout=10s"};
	size_t count = 0;

	snprintf(grid, sizeof(grid), "%dx%d", run->columns, run->rows);
	snprintf(workers, sizeof(workers), "%d", run->workers);
	snprintf(seed, sizeof(seed), "%d", run->seed);
	snprintf(rest, sizeof(rest), "%dms", run->tile_ms);
	while (argv[count])
		count++;
	for (int id = 0; id < NODES; id++) {
		if (!run->hosts[id])
			continue;
		argv[count++] = "--mount";
		argv[count++] = board_path(mounts[id], NODE_MOUNT, id);
	}
	program_run(argv);
}

void painter_step(int id)
{
	static int64_t kill_ms;
	struct board_run *run = &board->run;
	char log[PATH_MAX];
	int status;

	if (run->state != RUN_PAINTING || run->node != id)
		return;
	if (!run->group) {
		pid_t child = group_fork(board_path(log, MOSAIC_LOG), SIGKILL);

		if (child == 0)
			painter_run(run);
		run->group = child > 0 ? child : 0;
		kill_ms = 0;
	} else if (group_ended(run->group, &status)) {
		run->group = 0;
		run->state = status == 0 ? RUN_VERIFIED : run->stop ? RUN_STOPPED : RUN_FAILED;
	} else if (run->stop && !kill_ms) {
		kill(run->group, SIGTERM);
		kill_ms = monotonic_ms() + GRACE_MS;
	} else if (run->stop && monotonic_ms() > kill_ms) {
		group_signal(run->group, SIGKILL);
	}
}
