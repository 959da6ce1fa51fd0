/* See rows.h. */
#include "rows.h"

#include <assert.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/spelling.h"
#include "client/freeze.h"
#include "client/view/view.h"
#include "core/base/spec.h"

#define CURRENT_MS (24LL * 3600 * 1000)

/* `lost` is true if a run of the job is lost. */
static enum verdict verdict_of(const struct record *record, bool lost)
{
	return verdict_decide(&(struct job_facts){.watched = record->watched,
		.overdue = record->watch.overdue,
		.excused = record->watch.excused,
		.untold = record->untold,
		.failed = record->failures > 0,
		.ran = record->last.result != LAST_NONE,
		.succeeded = record->last.result == LAST_OK,
		.lost = lost});
}

/* Returns the row for a job's record. `record` is `no_record` for a lock name that has none. */
static struct job_row row_of(const char *name, const struct record *record)
{
	return (struct job_row){.name = name,
		.record = record,
		.last = &record->last,
		.lock = &no_lock,
		.acked = record->watch.acked,
		.runs = record->runs,
		.success_ms = record->success_ms,
		.ended_ms = record->last.ended_ms,
		.verdict = verdict_of(record, false),
		.trouble = record->trouble};
}

/* Returns a single row for the unwatched records of one name, from `first` up to `end`. The runs of different users
 * cannot be put in order, so with several records job_row::runs has only the latest run. */
static struct job_row row_merge(const struct record *first, const struct record *end)
{
	const struct record *latest = first;
	int64_t success_ms = 0;

	for (const struct record *record = first; record != end; record = record->next) {
		if (record->last.ended_ms > latest->last.ended_ms)
			latest = record;
		success_ms = MAX(success_ms, record->success_ms);
	}
	struct job_row row = row_of(first->name, latest);

	row.success_ms = success_ms;
	if (first->next != end && *row.runs)
		row.runs += strlen(row.runs) - 1;
	return row;
}

bool job_row_is_stopped(const struct job_row *row)
{
	return row->verdict == VERDICT_FAILED && !row->record->watched && !row->trouble &&
		row->last->ending.signal == SIGTERM;
}

static int row_rank(const struct job_row *row)
{
	if (row->trouble)
		return row->verdict == VERDICT_OVERDUE ? 0 : 1;
	return row->verdict == VERDICT_FAILED || row->acked ? 2 : 3;
}

/* Adds the rows for the lock name of the record `first`: one for each watch, or a single row if there is no watch. The
 * records of a name are adjacent. Returns the first record of the next name. */
static const struct record *name_add(struct job_rows *rows, const struct record *first)
{
	const char *name = first->name;
	const size_t before = rows->count;
	const struct record *end = first;

	do {
		const struct job_row row = row_of(name, end);

		if (row.record->watched)
			rows->all[rows->count++] = row;
		end = end->next;
	} while (end && strcmp(end->name, name) == 0);
	if (rows->count == before)
		rows->all[rows->count++] = row_merge(first, end);
	for (size_t i = before; i < rows->count; i++)
		rows->all[i].ambiguous = first->next != end && !rows->all[i].record->declared;
	return end;
}

static int name_compare(const void *left, const void *right)
{
	const struct job_row *a = left, *b = right;

	return strcmp(a->name, b->name);
}

/* Adds a row for each declared name that has no record, and sorts all rows by name. A declared prefix gets no row. */
static void declarations_add(struct job_rows *rows, const struct records *records)
{
	const size_t sorted = rows->count;

	qsort(rows->all, sorted, sizeof(*rows->all), name_compare);
	view_each(declared, records, declared) {
		const struct job_row row = row_of(declared->name, &no_record);

		if (!pattern_is_prefix(row.name) &&
			!bsearch(&row, rows->all, sorted, sizeof(row), name_compare))
			rows->all[rows->count++] = row;
	}
	qsort(rows->all, rows->count, sizeof(*rows->all), name_compare);
}

bool job_row_owns(const struct job_row *row, const struct party *party)
{
	if (names_have(party->no_run_of, row->name))
		return false;
	return !row->record->watched || row->record->declared || party->by.uid == row->record->uid;
}

/* Stores the status of the row's lock. A lost run is a failure, although the job's record has it only once the lock
 * is free. */
static void row_lock_set(struct job_row *row, const struct lock_view *lock)
{
	row->lock = lock;
	row->freeze = lock->freeze;
	view_each(holder, lock, holders) {
		if (holder->state == PARTY_LOST_RUN && job_row_owns(row, holder))
			row->lost = holder;
	}
	row->verdict = verdict_of(row->record, row->lost);
}

/* Stores the status `lock` in each row with that lock's name, or adds a row if there is none. Only the first `sorted`
 * rows are searched; they must be sorted by name. */
static void lock_add(struct job_rows *rows, size_t sorted, const struct lock_view *lock)
{
	const struct job_row key = row_of(lock->name, &no_record);
	struct job_row *row = bsearch(&key, rows->all, sorted, sizeof(key), name_compare);

	if (!row) {
		rows->all[rows->count] = key;
		row_lock_set(&rows->all[rows->count++], lock);
		return;
	}
	while (row > rows->all && name_compare(row - 1, &key) == 0)
		row--;
	for (; row < rows->all + sorted && name_compare(row, &key) == 0; row++)
		row_lock_set(row, lock);
}

static int row_compare(const void *left, const void *right)
{
	const struct job_row *a = left, *b = right;
	const int64_t a_uid = a->record->uid, b_uid = b->record->uid;

	if (row_rank(a) != row_rank(b))
		return row_rank(a) - row_rank(b);
	return name_compare(a, b) ? name_compare(a, b) : (a_uid > b_uid) - (a_uid < b_uid);
}

bool job_rows_make(struct job_rows *rows, const struct records *records,
	const struct lock_view *locks, const struct freeze_view *freezes)
{
	const size_t most = (size_t)view_count(records->jobs) +
		(size_t)view_count(records->declared) + (size_t)view_count(locks) + 1;

	*rows = (struct job_rows){.all = calloc(most, sizeof(*rows->all)),
		.wide = calloc((size_t)view_count(freezes) + 1, sizeof(*rows->wide)),
		.policy = policy_make(records, freezes),
		.now_ms = records->now_ms};
	if (!rows->all || !rows->wide)
		return false;
	for (const struct record *record = records->jobs; record;)
		record = name_add(rows, record);
	declarations_add(rows, records);
	const size_t sorted = rows->count;

	view_each_in(lock, locks)
		if (!spelling_is_path(lock->name))
			lock_add(rows, sorted, lock);
	assert(rows->count <= most);
	return true;
}

void job_rows_select(struct job_rows *rows,
	bool (*wanted)(const struct job_row *row, const void *context), const void *context)
{
	size_t kept = 0;

	for (size_t i = 0; i < rows->count; i++)
		if (wanted(&rows->all[i], context))
			rows->all[kept++] = rows->all[i];
	rows->count = kept;

	for (struct job_row *row = rows->all; row < rows->all + rows->count; row++) {
		row->declared = policy_declared(&rows->policy, row->name);
		if (row->lock == &no_lock)
			row->freeze = policy_freeze(&rows->policy, row->name);
		row->now_ms = rows->now_ms;
	}
	qsort(rows->all, rows->count, sizeof(*rows->all), row_compare);
}

void job_rows_finish(struct job_rows *rows)
{
	free(rows->all);
	policy_finish(&rows->policy);
	free(rows->wide);
	*rows = (struct job_rows){0};
}

bool job_row_is_current(const struct job_row *row)
{
	const bool frozen = freezes_have(row->lock, row->name);
	const bool used = row->lock->nholders + row->lock->nwaiters > 0;

	return row->record->watched || row->record->wants_watch || used || frozen ||
		(row->declared && strcmp(row->declared->name, row->name) == 0) ||
		row->now_ms - row->ended_ms <= CURRENT_MS;
}

bool job_row_ran_since(const struct job_row *row, int64_t since_ms)
{
	return row->record != &no_record && row->ended_ms >= since_ms;
}
