/* See lanes.h. */
#include "lanes.h"

#include <assert.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "client/freeze.h"
#include "core/base/outcome.h"

#define NOTABLE_MS 1000 /* a shorter wait or slowdown gets no note */

/* One reading of the log. */
struct sorter {
	struct lanes *lanes;
	const struct policy *policy;
	struct lane **by_name;
	struct run *freezes; /* those whose end has not been read */
	size_t nfreezes;
	bool failed; /* an allocation failed */
};

static int name_compare(const void *name, const void *item)
{
	return strcmp(name, (*(struct lane *const *)item)->row->name);
}

static int lane_compare(const void *left, const void *right)
{
	return name_compare((*(struct lane *const *)left)->row->name, right);
}

static struct lane *lane_find(const struct sorter *sorter, const char *name)
{
	struct lane *const *found =
		bsearch(name, sorter->by_name, sorter->lanes->count, sizeof(*found), name_compare);

	return found ? *found : NULL;
}

static size_t column_of(const struct lanes *lanes, int64_t ms)
{
	const int64_t column =
		(ms - lanes->from_ms) * LANE_COLUMNS / (lanes->to_ms - lanes->from_ms);

	return (size_t)MAX(0, MIN(column, LANE_COLUMNS - 1));
}

/* Marks the columns of a period. Returns false if it ended before the timeline. */
static bool lane_paint(const struct lanes *lanes, struct lane *lane, enum mark mark,
	int64_t from_ms, int64_t to_ms)
{
	if (to_ms < lanes->from_ms)
		return false;
	const uint32_t ms = (uint32_t)MIN(MAX(to_ms - from_ms, 0), UINT32_MAX);
	const size_t last = column_of(lanes, to_ms);

	for (size_t i = column_of(lanes, from_ms); i <= last; i++) {
		lane->marks[i] |= (uint8_t)(1U << mark);
		if (mark == MARK_OK || mark == MARK_UNTOLD)
			lane->longest_ms[i] = MAX(lane->longest_ms[i], ms);
	}
	return true;
}

/* ---- freezes ---- */

/* A daemon that was down reports the end of a freeze late. */
static void freeze_paint(const struct sorter *sorter, const struct run *freeze, int64_t end_ms)
{
	const struct lanes *lanes = sorter->lanes;
	struct lane *own = lane_find(sorter, freeze->names);

	if (freeze->expires_ms)
		end_ms = MIN(end_ms, freeze->expires_ms);
	if (own)
		lane_paint(lanes, own, MARK_FROZEN, freeze->at_ms, end_ms);
	if (!freeze_is_wide(freeze->names) || end_ms < lanes->from_ms)
		return;
	for (struct lane *lane = lanes->all; lane < lanes->all + lanes->count; lane++)
		if (policy_reaches(sorter->policy, freeze->names, freeze->spares, lane->row->name))
			lane_paint(lanes, lane, MARK_FROZEN, freeze->at_ms, end_ms);
}

/* Paints the freeze that `later` extends or ends, and forgets it. Returns false if its beginning was not read. */
static bool freeze_close(struct sorter *sorter, const struct run *later)
{
	for (size_t i = 0; i < sorter->nfreezes; i++) {
		struct run *freeze = &sorter->freezes[i];

		if (strcmp(freeze->names, later->names) == 0 &&
			strcmp(freeze->label, later->label) == 0) {
			freeze_paint(sorter, freeze, later->at_ms);
			*freeze = sorter->freezes[--sorter->nfreezes];
			return true;
		}
	}
	return false;
}

static void freeze_open(struct sorter *sorter, const struct run *run)
{
	struct run *freezes = reallocarray(sorter->freezes, sorter->nfreezes + 1, sizeof(*run));

	if (!freezes) {
		sorter->failed = true;
		return;
	}
	sorter->freezes = freezes;
	freezes[sorter->nfreezes++] = *run;
}

static void freeze_see(struct sorter *sorter, const struct run *run)
{
	const bool known = freeze_close(sorter, run);

	if (run->state != RUN_THAWED) {
		freeze_open(sorter, run);
	} else if (!known) { /* it began before the complete part of the log */
		struct run freeze = *run;

		freeze.at_ms = sorter->lanes->query.coverage.complete_ms;
		freeze_paint(sorter, &freeze, run->at_ms);
	}
}

/* ---- runs, waits and refusals ---- */

static void runner_set(struct runner *runner, const struct run *run)
{
	runner->token = run->token;
	runner->uid = run->uid;
	strcpy(runner->owner, run->owner);
	*(char *)mempcpy(
		runner->group, run->names, run->group ? strnlen(run->names, SPEC_MAX) : 0) = '\0';
}

/* `blocker` was in the way, unless it is NULL or has no token. */
static void wait_see(const struct lanes *lanes, struct lane *lane, const struct run *run,
	const struct runner *blocker)
{
	if (run->waited_ms <= 0 ||
		!lane_paint(lanes, lane, MARK_WAIT, run->at_ms - run->waited_ms, run->at_ms))
		return;
	lane->counts[MARK_WAIT]++;
	if (blocker && blocker->token && run->waited_ms >= MAX(lane->blocked_ms, NOTABLE_MS)) {
		lane->blocker = *blocker;
		lane->blocked_ms = run->waited_ms;
	}
}

static void refusal_see(const struct lanes *lanes, struct lane *lane, const struct run *run)
{
	const bool held = strcmp(run->reason, "held") == 0 || strcmp(run->reason, "timeout") == 0;

	wait_see(lanes, lane, run, &lane->holder);
	if (!lane_paint(lanes, lane, MARK_REFUSED, run->at_ms, run->at_ms))
		return;
	lane->counts[MARK_REFUSED] += run->count;
	if (held && lane->holder.token && lane->blocked_ms == 0)
		lane->blocker = lane->holder;
}

static enum mark end_mark(const struct run *run)
{
	if (run_failed(run))
		return MARK_FAILED;
	return run->outcome == OUTCOME_NONE ? MARK_UNTOLD : MARK_OK;
}

static void end_see(struct sorter *sorter, struct lane *lane, const struct run *run)
{
	const enum mark mark = end_mark(run);

	if (lane->holder.token == run->token)
		lane->holder.token = 0;
	if (run->returned)
		return;
	runner_set(&lane->leaver, run);
	lane->left_ms = run_end_ms(run);
	if (lane_paint(sorter->lanes, lane, mark, run->at_ms, run_end_ms(run)))
		lane->counts[mark] += !run->counted;
	if (mark == MARK_OK && run->held_ms >= 0) {
		lane->recent_ms[lane->successes.count % LANE_RECENT] = run->held_ms;
		sorter->failed |= !histogram_add(&lane->successes, (uint64_t)run->held_ms);
	}
}

static void lane_see(struct sorter *sorter, struct lane *lane, const struct run *run)
{
	const struct lanes *lanes = sorter->lanes;

	switch (run->state) {
	case RUN_GRANTED: /* a group may have waited for another of its names */
		wait_see(lanes, lane, run,
			lane->left_ms > run->at_ms - run->waited_ms ? &lane->leaver : NULL);
		runner_set(&lane->holder, run);
		break;
	case RUN_OUTCOME:
		if (run_counts(run))
			lane->counts[MARK_FAILED] +=
				lane_paint(lanes, lane, MARK_FAILED, run->at_ms, run_end_ms(run));
		break;
	case RUN_HELD:
		lane->counts[MARK_HELD] +=
			lane_paint(lanes, lane, MARK_HELD, run->at_ms, lanes->to_ms);
		runner_set(&lane->holder, run);
		break;
	case RUN_WAITING: wait_see(lanes, lane, run, &lane->holder); break;
	case RUN_REFUSED: refusal_see(lanes, lane, run); break;
	default: assert(run->state < RUN_ENDS); end_see(sorter, lane, run);
	}
}

static void run_see(const char *name, const struct run *run, void *sorter)
{
	struct lane *lane = lane_find(sorter, name);

	if (run_is_freeze(run))
		freeze_see(sorter, run);
	else if (lane)
		lane_see(sorter, lane, run);
}

/* ---- all lanes ---- */

/* Only a name that several users run can have several rows. */
static bool lanes_have(const struct lanes *lanes, const struct job_row *row)
{
	for (size_t i = 0; row->ambiguous && i < lanes->count; i++)
		if (strcmp(lanes->all[i].row->name, row->name) == 0)
			return true;
	return false;
}

static void lanes_make(struct sorter *sorter, const struct job_rows *rows)
{
	struct lanes *lanes = sorter->lanes;

	for (size_t i = 0; i < rows->count; i++) {
		struct lane *lane = &lanes->all[lanes->count];

		if (lanes_have(lanes, &rows->all[i]))
			continue;
		lane->row = &rows->all[i];
		lane->index = i;
		sorter->by_name[lanes->count++] = lane;
	}
	qsort(sorter->by_name, lanes->count, sizeof(*sorter->by_name), lane_compare);
}

int lanes_read(struct lanes *lanes, const struct mount *mount, const struct job_rows *rows)
{
	struct sorter sorter = {.lanes = lanes,
		.policy = &rows->policy,
		.by_name = calloc(rows->count, sizeof(struct lane *))};
	int err = ENOMEM;

	assert(rows->count > 0 && lanes->from_ms < lanes->to_ms);
	lanes->all = calloc(rows->count, sizeof(*lanes->all));
	if (lanes->all && sorter.by_name) {
		lanes_make(&sorter, rows);
		lanes->query.target.mount = *mount;
		lanes->query.see = run_see;
		lanes->query.data = &sorter;
		err = stats_query_run(&lanes->query);
		lanes->query.data = NULL;
		tally_finish(&lanes->query.tally);
	}
	for (size_t i = 0; i < sorter.nfreezes; i++)
		freeze_paint(&sorter, &sorter.freezes[i], lanes->to_ms);
	free(sorter.freezes);
	free(sorter.by_name);
	return sorter.failed ? ENOMEM : err;
}

bool lane_is_slower(const struct lane *lane, int64_t *now_ms, int64_t *usual_ms)
{
	const int64_t *ms = lane->recent_ms;

	_Static_assert(LANE_RECENT == 3, "the median is that of three");
	if (lane->successes.count < 2 * LANE_RECENT)
		return false;
	*now_ms = MAX(MIN(ms[0], ms[1]), MIN(MAX(ms[0], ms[1]), ms[2]));
	*usual_ms = (int64_t)histogram_percentile(&lane->successes, 50);
	return *now_ms >= *usual_ms + MAX(*usual_ms / 2, NOTABLE_MS);
}
