/* See lanes.h. */
#include "lanes.h"

#include <assert.h>
#include <errno.h>
#include <search.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "client/freeze.h"

#define NOTABLE_MS 1000 /* a shorter wait or slowdown gets no note */

/* The state while the audit log is read and its events are assigned to lanes. */
struct sorter {
	struct lanes *lanes;
	const struct policy *policy;
	void *freezes; /* a tsearch(3) tree of the freezes whose end has not been read yet */
	bool failed;   /* an allocation failed */
};

/* Returns the first lane whose name does not sort before the first `len` bytes of `name`, or the end of the lanes. */
static struct lane *lanes_seek(const struct lanes *lanes, const char *name, size_t len)
{
	size_t low = 0, high = lanes->count;

	while (low < high) {
		const size_t middle = low + (high - low) / 2;

		if (strncmp(lanes->all[middle].name, name, len) < 0)
			low = middle + 1;
		else
			high = middle;
	}
	return lanes->all + low;
}

struct lane *lanes_find(const struct lanes *lanes, const char *name)
{
	struct lane *lane = lanes_seek(lanes, name, strlen(name));

	return lane < lanes->all + lanes->count && strcmp(lane->name, name) == 0 ? lane : NULL;
}

static size_t column_of(const struct lanes *lanes, int64_t ms)
{
	const int64_t column =
		(ms - lanes->from_ms) * LANE_COLUMNS / (lanes->to_ms - lanes->from_ms);

	return (size_t)MAX(0, MIN(column, LANE_COLUMNS - 1));
}

/* Sets `mark` in the lane's columns from `from_ms` to `to_ms`. Returns false if that period ended before the timeline
 * begins. */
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

static void wide_freeze_paint(const struct sorter *sorter, const struct run *freeze, int64_t end_ms)
{
	const struct lanes *lanes = sorter->lanes;
	const char *pattern = freeze->names;
	const size_t len = freeze_is_prefix(pattern) ? strcspn(pattern, "*") : 0;

	for (struct lane *lane = lanes_seek(lanes, pattern, len);
		lane < lanes->all + lanes->count && strncmp(lane->name, pattern, len) == 0; lane++)
		if (policy_reaches(sorter->policy, pattern, freeze->spares, lane->name))
			lane_paint(lanes, lane, MARK_FROZEN, freeze->at_ms, end_ms);
}

/* Marks a freeze in the lanes that it covers. The mark ends no later than the freeze's expiry, because a daemon that
 * was down logs the end late. */
static void freeze_paint(const struct sorter *sorter, const struct run *freeze, int64_t end_ms)
{
	const struct lanes *lanes = sorter->lanes;
	struct lane *own = lanes_find(lanes, freeze->names);

	if (freeze->expires_ms)
		end_ms = MIN(end_ms, freeze->expires_ms);
	if (own)
		lane_paint(lanes, own, MARK_FROZEN, freeze->at_ms, end_ms);
	if (freeze_is_wide(freeze->names) && end_ms >= lanes->from_ms)
		wide_freeze_paint(sorter, freeze, end_ms);
}

static int freeze_compare(const void *left, const void *right)
{
	const struct run *a = left, *b = right;
	const int order = strcmp(a->names, b->names);

	return order ? order : strcmp(a->label, b->label);
}

/* Ends the open freeze with the name and label of `key`: marks it in its lanes, and removes it from the tree. Returns
 * false if no such freeze is open. */
static bool freeze_close(struct sorter *sorter, const struct run *key, int64_t end_ms)
{
	struct run *const *node = tfind(key, &sorter->freezes, freeze_compare);

	if (!node)
		return false;
	struct run *freeze = *node;

	freeze_paint(sorter, freeze, end_ms);
	tdelete(freeze, &sorter->freezes, freeze_compare);
	free(freeze);
	return true;
}

static void freeze_open(struct sorter *sorter, const struct run *run)
{
	struct run *freeze = malloc(sizeof(*freeze));

	if (freeze)
		*freeze = *run;
	if (!freeze || !tsearch(freeze, &sorter->freezes, freeze_compare)) {
		sorter->failed = true;
		free(freeze);
	}
}

static void freeze_see(struct sorter *sorter, const struct run *run)
{
	const bool known = freeze_close(sorter, run, run->at_ms);

	if (run->state != RUN_THAWED) {
		freeze_open(sorter, run);
	} else if (!known) { /* the freeze's start is missing from the log */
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

/* Marks the time that `run` waited for its lock. Also records `blocker` as the cause, if the wait lasted at least
 * NOTABLE_MS and is the lane's longest with a known cause. The cause is unknown if `blocker` is NULL or has no
 * token. */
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
	if (run_result(run) == RUN_FAILED)
		return MARK_FAILED;
	return run_result(run) == RUN_UNTOLD ? MARK_UNTOLD : MARK_OK;
}

static void end_see(struct sorter *sorter, struct lane *lane, const struct run *run)
{
	const enum mark mark = end_mark(run);

	if (run->returned)
		return;
	if (lane_paint(sorter->lanes, lane, mark, run->at_ms, run_end_ms(run)))
		lane->counts[mark] += !run->counted;
	if (mark == MARK_OK && run->held_ms >= 0) {
		lane->recent_ms[lane->successes.count % LANE_RECENT] = run->held_ms;
		sorter->failed |= !histogram_add(&lane->successes, (uint64_t)run->held_ms);
	}
}

/* Marks a current holder as running, or as failed if its run is lost. */
static void holder_see(const struct lanes *lanes, struct lane *lane, const struct run *run)
{
	const enum mark mark = run_is_abandoned(run) ? MARK_FAILED : MARK_HELD;

	lane_paint(lanes, lane, mark, run->at_ms, lanes->to_ms);
	lane->counts[mark] += mark == MARK_HELD || run_counts(run);
}

/* Updates who holds the lane's lock and who left it last, so that a wait can name its cause. */
static void runners_note(struct lane *lane, const struct run *run)
{
	if (run->state == RUN_GRANTED || run->state == RUN_HELD)
		runner_set(&lane->holder, run);
	if (run->state >= RUN_ENDS)
		return;
	if (lane->holder.token == run->token)
		lane->holder.token = 0;
	if (run->returned)
		return;
	runner_set(&lane->leaver, run);
	lane->left_ms = run_end_ms(run);
}

static void lane_see(struct sorter *sorter, struct lane *lane, const struct run *run)
{
	const struct lanes *lanes = sorter->lanes;

	switch (run->state) {
	case RUN_GRANTED:
		/* Blame the previous holder only if it left during the wait. A request for a group of locks may have
		 * waited for another of them. */
		wait_see(lanes, lane, run,
			lane->left_ms > run->at_ms - run->waited_ms ? &lane->leaver : NULL);
		break;
	case RUN_OUTCOME:
		if (run_counts(run))
			lane->counts[MARK_FAILED] +=
				lane_paint(lanes, lane, MARK_FAILED, run->at_ms, run_end_ms(run));
		break;
	case RUN_HELD: holder_see(lanes, lane, run); break;
	case RUN_WAITING: wait_see(lanes, lane, run, &lane->holder); break;
	case RUN_REFUSED: refusal_see(lanes, lane, run); break;
	default: assert(run->state < RUN_ENDS); end_see(sorter, lane, run);
	}
}

/* If lanes::starts_with_log is set, moves the timeline's start forward to the mount's first log line. That line is read
 * before any run, so the start never moves once a mark has been set. */
static void start_settle(struct lanes *lanes)
{
	const struct coverage *log = &lanes->query.coverage;

	if (lanes->starts_with_log && log->first_seq == 1)
		lanes->from_ms =
			MAX(lanes->from_ms, MIN(log->first_ms, lanes->to_ms - LANE_COLUMNS));
}

static void run_see(const char *name, const struct run *run, void *data)
{
	struct sorter *sorter = data;
	struct lane *lane = lanes_find(sorter->lanes, name);

	start_settle(sorter->lanes);
	if (run_is_freeze(run)) {
		freeze_see(sorter, run);
	} else if (lane) {
		if (!run_is_visitor(run, name))
			lane_see(sorter, lane, run);
		runners_note(lane, run);
	}
}

/* ---- all lanes ---- */

static int name_compare(const void *left, const void *right)
{
	return strcmp(*(const char *const *)left, *(const char *const *)right);
}

/* Creates a lane for each lock name in `rows`, sorted by name. Several users' rows with the same name share a lane.
 * Returns false if memory runs out. */
static bool lanes_make(struct lanes *lanes, const struct job_rows *rows)
{
	const char **names = calloc(rows->count, sizeof(*names));

	lanes->all = calloc(rows->count, sizeof(*lanes->all));
	if (!names || !lanes->all) {
		free(names);
		return false;
	}
	for (size_t i = 0; i < rows->count; i++)
		names[i] = rows->all[i].name;
	qsort(names, rows->count, sizeof(*names), name_compare);
	for (size_t i = 0; i < rows->count; i++)
		if (i == 0 || strcmp(names[i - 1], names[i]) != 0)
			lanes->all[lanes->count++].name = names[i];
	free(names);
	return true;
}

int lanes_read(struct lanes *lanes, const struct mount *mount, const struct job_rows *rows)
{
	struct sorter sorter = {.lanes = lanes, .policy = &rows->policy};

	assert(rows->count > 0 && lanes->from_ms < lanes->to_ms);
	if (!lanes_make(lanes, rows))
		return ENOMEM;
	lanes->query.target.mount = *mount;
	lanes->query.see = run_see;
	lanes->query.data = &sorter;
	const int err = stats_query_run(&lanes->query);

	lanes->query.data = NULL;
	tally_finish(&lanes->query.tally);
	start_settle(lanes);
	/* Close the freezes that are still open. A tsearch(3) node begins with a pointer to its key. */
	while (sorter.freezes)
		freeze_close(&sorter, *(struct run **)sorter.freezes, lanes->to_ms);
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
