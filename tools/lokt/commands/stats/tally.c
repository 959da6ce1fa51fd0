/* See tally.h. */
#include "tally.h"

#include <stdlib.h>
#include <string.h>

#include "core/base/list.h"

const char *const tally_reasons[TALLY_REASONS] = {"held", "timeout", "cooldown", "frozen",
	"deadlock", "limit", "permission", "cancelled", "superseded", "declared", "slots"};

static void figures_finish(struct figures *figures)
{
	histogram_finish(&figures->wait);
	histogram_finish(&figures->all_waits);
	histogram_finish(&figures->hold);
	*figures = (struct figures){0};
}

/* Updates figures::last and figures::before from `run`. A grant always becomes the last run, because the log has grants
 * in order. A run whose grant was not read becomes the last one only if its token is higher. */
static void last_note(struct figures *figures, const struct run *run)
{
	if (run->state == RUN_GRANTED || run->token > figures->last.token) {
		figures->before = figures->last;
		figures->last = *run;
	} else if (run->token == figures->last.token) {
		run_update(&figures->last, run);
	} else if (run->token == figures->before.token) {
		run_update(&figures->before, run);
	}
}

/* Removes a hold that has turned out to be no run from figures::last and figures::before. */
static void last_forget(struct figures *figures, const struct run *run)
{
	if (run->token == figures->last.token)
		figures->last = figures->before;
	if (figures->before.token == figures->last.token || figures->before.token == run->token)
		figures->before = (struct run){0};
}

static void refusals_count(struct figures *figures, const struct run *run)
{
	figures->refusals += run->count;
	for (size_t i = 0; i < TALLY_REASONS; i++)
		if (strcmp(run->reason, tally_reasons[i]) == 0)
			figures->refused[i] += run->count;
}

/* Counts one event of a run in the `figures` of the lock `name`. Returns false if there is no memory. */
static bool figures_add(struct figures *figures, const char *name, const struct run *run)
{
	const bool visitor = run_is_visitor(run, name);

	/* The waiting time of a grant that was undone stays counted, since the request did wait. */
	if (run->returned) {
		figures->grants -= figures->grants > 0;
		last_forget(figures, run);
		return true;
	}
	figures->failed += !visitor && run_counts(run) && run_result(run) == RUN_FAILED;
	figures->lost += !visitor && run_counts(run) && run->lost;
	if (run->state == RUN_OUTCOME)
		return true;
	if (run->state <= RUN_HELD && visitor)
		last_forget(figures, run);
	else if (run->state <= RUN_HELD)
		last_note(figures, run);
	if (run->state != RUN_WAITING && run->waited_ms >= 0 &&
		!histogram_add(&figures->all_waits, (uint64_t)run->waited_ms))
		return false;
	switch (run->state) {
	case RUN_REFUSED: refusals_count(figures, run); return true;
	case RUN_WAITING:
		histogram_add_open(&figures->wait, (uint64_t)run->waited_ms);
		histogram_add_open(&figures->all_waits, (uint64_t)run->waited_ms);
		return true;
	case RUN_HELD: histogram_add_open(&figures->hold, (uint64_t)run->held_ms); return true;
	case RUN_GRANTED:
		figures->grants++;
		return run->waited_ms < 0 ||
			histogram_add(&figures->wait, (uint64_t)run->waited_ms);
	default:
		figures->ended[run->state]++;
		return run->held_ms < 0 || histogram_add(&figures->hold, (uint64_t)run->held_ms);
	}
}

static int name_compare(const void *name, const struct tree_node *node)
{
	return strcmp(name, container_of(node, const struct tally_row, by_name)->name);
}

static int rank_compare(const void *left, const void *right)
{
	const struct tally_row *first = *(struct tally_row *const *)left;
	const struct tally_row *second = *(struct tally_row *const *)right;
	const struct figures *a = &first->figures, *b = &second->figures;
	const uint64_t keys[][2] = {
		{a->all_waits.total_ms + a->wait.open_ms, b->all_waits.total_ms + b->wait.open_ms},
		{a->refusals, b->refusals}, {a->failed, b->failed}, {a->grants, b->grants}};

	for (size_t i = 0; i < sizeof(keys) / sizeof(keys[0]); i++)
		if (keys[i][0] != keys[i][1])
			return keys[i][0] > keys[i][1] ? -1 : 1;
	return strcmp(first->name, second->name);
}

/* Drops all rows after the first `keep`. */
static void rows_cut(struct tally *tally, size_t keep)
{
	while (tally->count > keep) {
		struct tally_row *row = tally->rows[--tally->count];

		tree_remove(&tally->index, &row->by_name);
		figures_finish(&row->figures);
		free(row);
	}
}

/* Returns the figures of the lock `name`, and adds a row if it has none. After tally_restart(), a lock without a row
 * gets tally::others. Returns NULL if there is no memory. */
static struct figures *figures_get(struct tally *tally, const char *name)
{
	struct tree_node *node = tree_find(&tally->index, name);
	struct tally_row *row;

	if (node)
		return &container_of(node, struct tally_row, by_name)->figures;
	if (tally->fixed)
		return &tally->others;
	if (tally->count == TALLY_ROWS) {
		tally->overflowed = true;
		tally_sort(tally);
		rows_cut(tally, TALLY_ROWS / 2);
	}
	if (!(row = calloc(1, sizeof(*row) + strlen(name) + 1)))
		return NULL;
	strcpy(row->name, name);
	tree_insert(&tally->index, row->name, &row->by_name);
	tally->rows[tally->count++] = row;
	return &row->figures;
}

void tally_init(struct tally *tally)
{
	tree_init(&tally->index, name_compare);
}

void tally_finish(struct tally *tally)
{
	rows_cut(tally, 0);
	figures_finish(&tally->others);
}

void tally_add(struct tally *tally, const char *name, const struct run *run)
{
	if (run_is_freeze(run))
		return;
	struct figures *figures = figures_get(tally, name);

	tally->failed |= !figures || !figures_add(figures, name, run);
}

void tally_restart(struct tally *tally)
{
	for (size_t i = 0; i < tally->count; i++)
		figures_finish(&tally->rows[i]->figures);
	tally->fixed = true;
}

void tally_sort(struct tally *tally)
{
	qsort(tally->rows, tally->count, sizeof(*tally->rows), rank_compare);
}
