/* See play.h. */
#include "mosaic/play.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "mosaic/escape.h"
#include "mosaic/mosaic.h"
#include "mosaic/plan.h"
#include "mosaic/private.h"
#include "mosaic/run.h"
#include "base/output.h"

/* Looks for a lock service: before the files of an older mosaic are lost for nothing. The private one
 * of another demo is none, unless it is named. Returns 0; ENOENT if one is to be started; or -1 having
 * said what is wrong. */
static int stage_find(const struct stage *stage, struct mosaic *mosaic)
{
	struct host *all = mosaic->hosts.all;
	size_t count = 1;
	int found;

	mosaic->hosts.count = 0;
	*all->name = '\0';
	if (!mosaic_locked(mosaic))
		return 0;
	found = stage->private ? ENOENT : mount_find_any(&all->mount, stage->mounts[0]);
	if (found != 0)
		return found;
	if (!mount_accept(&all->mount))
		return -1;
	for (; count < HOSTS_MAX && stage->mounts[count]; count++)
		if (mount_find(&all[count].mount, stage->mounts[count]) < 0 ||
			!mount_accept(&all[count].mount))
			return -1;
	return hosts_identify(&mosaic->hosts, count) ? 0 : -1;
}

/* Paints under a lock service of its own. */
static int play_private(struct mosaic *mosaic, const struct plan *plan, bool *seen)
{
	char root[PATH_MAX];
	struct private private;
	int code;

	if (private_start(&private, mosaic->dir, &mosaic->hosts.all[0].mount) < 0)
		return CODE_ERROR;
	snprintf(root, sizeof(root), "%s", mosaic->hosts.all[0].mount.root);
	text_clean(root);
	printf("The demo's own lock service is mounted at %s\n", root);
	code = run_mosaic(mosaic, plan, &private, seen);
	fflush(stdout);
	private_stop(&private);
	return code;
}

/* One mosaic, from the empty directory to the verdict. */
static int play_one(
	struct mosaic *mosaic, const struct plan *plan, const struct stage *stage, bool *seen)
{
	int found = stage_find(stage, mosaic), keep, code;

	*seen = false;
	if (found < 0)
		return CODE_ERROR;
	if (plan->corrupt_at != PLAN_NEVER && found != ENOENT) {
		say("this scenario damages the log, so it needs its own lock service; add --private");
		return CODE_USAGE;
	}
	keep = mosaic_create(mosaic);
	if (keep < 0)
		return CODE_ERROR;
	code = found == ENOENT ? play_private(mosaic, plan, seen)
			       : run_mosaic(mosaic, plan, NULL, seen);
	close(keep);
	return code;
}

/* Whether a scenario can be played here: the log of a lock service that others may use is not to be
 * damaged. */
static bool scene_fits(enum scenario scenario, const struct stage *stage, struct mosaic *mosaic)
{
	return scenario != SCENARIO_CORRUPT || stage_find(stage, mosaic) == ENOENT;
}

/* One of all the scenarios, in a directory of its own below the mosaic's. */
static int scene_play(enum scenario scenario, const struct mosaic *mosaic, const struct plan *plan,
	const struct stage *stage, bool *seen)
{
	struct mosaic one = *mosaic;
	struct plan plot = *plan;

	plan_set(&plot, &one, scenario);
	if (!mosaic_locked(&one))
		one.two_phase = one.check_token = false;
	if (scenario == SCENARIO_TIMEOUT) /* in two phases nobody waits for long */
		one.two_phase = false;
	snprintf(one.dir, sizeof(one.dir), "%.4000s/%s", mosaic->dir, scenario_word(scenario));
	printf("\n== %s\n", scenario_word(scenario));
	fflush(stdout);
	return play_one(&one, &plot, stage, seen);
}

static int play_all(struct mosaic *mosaic, const struct plan *plan, const struct stage *stage)
{
	bool seen[SCENARIOS] = {false}, fits[SCENARIOS] = {false}, all = true;
	int code, scenario;

	for (scenario = SCENARIO_HAPPY; scenario < SCENARIO_ALL; scenario++) {
		fits[scenario] = scene_fits(scenario, stage, mosaic);
		if (!fits[scenario])
			continue;
		code = scene_play(scenario, mosaic, plan, stage, &seen[scenario]);
		if (code > CODE_ERROR)
			return code; /* stopped */
	}
	putchar('\n');
	for (scenario = SCENARIO_HAPPY; scenario < SCENARIO_ALL; scenario++) {
		const bool broke = scenario == SCENARIO_NOLOCK && seen[scenario];

		printf("%-8s %s%s\n", scenario_word(scenario),
			!fits[scenario]          ? "skipped (needs --private)"
				: seen[scenario] ? "passed"
						 : "failed",
			broke && output_width() ? " (the mosaic broke, as it should without a lock)"
						: "");
		all &= seen[scenario] || !fits[scenario];
	}
	return all ? CODE_OK : CODE_ERROR;
}

int play(struct mosaic *mosaic, struct plan *plan, const struct stage *stage)
{
	bool seen;
	int code;

	closefrom(STDERR_FILENO + 1); /* one of them may be the very lock: see EDEADLK */
	mosaic->places = order_lay(mosaic->order, mosaic->gx, mosaic->gy);
	if (!mosaic->places) {
		say("cannot lay out the tiles: %s", strerror(ENOMEM));
		return CODE_ERROR;
	}
	escape_start();
	if (plan->scenario == SCENARIO_ALL)
		code = play_all(mosaic, plan, stage);
	else
		code = play_one(mosaic, plan, stage, &seen);
	free(mosaic->places);
	return output_end(code);
}
