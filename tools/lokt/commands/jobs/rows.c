/* See rows.h. */
#include "rows.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/json.h"
#include "base/spelling.h"
#include "client/freeze.h"
#include "client/records.h"
#include "core/base/spec.h"

#define CURRENT_MS (24LL * 3600 * 1000)

static int64_t record_end_ms(const cJSON *record)
{
	return record_time_ms(json_object(record, "last"), "ended_ts");
}

static enum health health_of(const cJSON *record)
{
	const cJSON *watch = json_object(record, "watch"), *last = json_object(record, "last");

	if (!record)
		return HEALTH_NONE;
	if (json_true(watch, "overdue") && !json_true(watch, "excused"))
		return HEALTH_OVERDUE;
	if (json_int(record, "failures", 0) > 0)
		return HEALTH_FAILED;
	if (watch && json_true(record, "untold"))
		return HEALTH_UNTOLD;
	if (json_true(watch, "excused"))
		return HEALTH_EXCUSED;
	if (!last)
		return watch ? HEALTH_NEW : HEALTH_NONE;
	return json_is(last, "result", "ok") ? HEALTH_OK : HEALTH_UNTOLD;
}

/* Returns the row for a job's record. `record` is NULL for a lock name that has none. */
static struct job_row row_of(const char *name, const cJSON *record)
{
	return (struct job_row){.name = name,
		.record = record,
		.watch = json_object(record, "watch"),
		.last = json_object(record, "last"),
		.lock = lock_of(NULL),
		.acked = json_object(json_object(record, "watch"), "acked"),
		.runs = json_text(record, "runs"),
		.success_ms = record_time_ms(record, "last_success_ts"),
		.ended_ms = record_end_ms(record),
		.health = health_of(record),
		.trouble = json_true(record, "trouble")};
}

/* Returns a single row for the unwatched records of one name, from `first` up to `end`. The runs of different users
 * cannot be put in order, so with several records job_row::runs has only the latest run. */
static struct job_row row_merge(const cJSON *first, const cJSON *end)
{
	const cJSON *latest = first;
	int64_t success_ms = 0;

	for (const cJSON *record = first; record != end; record = record->next) {
		if (record_end_ms(record) > record_end_ms(latest))
			latest = record;
		success_ms = MAX(success_ms, record_time_ms(record, "last_success_ts"));
	}
	struct job_row row = row_of(json_text(first, "name"), latest);

	row.success_ms = success_ms;
	if (first->next != end && *row.runs)
		row.runs += strlen(row.runs) - 1;
	return row;
}

static int row_rank(const struct job_row *row)
{
	if (row->trouble)
		return row->health == HEALTH_OVERDUE ? 0 : 1;
	return row->health == HEALTH_FAILED || row->acked ? 2 : 3;
}

/* Adds the rows for the lock name of the record `first`: one for each watch, or a single row if there is no watch. The
 * records of a name are adjacent. Returns the first record of the next name. */
static const cJSON *name_add(struct job_rows *rows, const cJSON *first)
{
	const char *name = json_text(first, "name");
	const size_t before = rows->count;
	const cJSON *end = first;

	do {
		const struct job_row row = row_of(name, end);

		if (row.watch)
			rows->all[rows->count++] = row;
		end = end->next;
	} while (json_is(end, "name", name));
	if (rows->count == before)
		rows->all[rows->count++] = row_merge(first, end);
	for (size_t i = before; i < rows->count; i++)
		rows->all[i].ambiguous =
			first->next != end && !json_true(rows->all[i].record, "declared");
	return end;
}

static int name_compare(const void *left, const void *right)
{
	const struct job_row *a = left, *b = right;

	return strcmp(a->name, b->name);
}

/* Adds a row for each declared name that has no record, and sorts all rows by name. A declared prefix gets no row. */
static void declarations_add(struct job_rows *rows, const cJSON *records)
{
	const size_t sorted = rows->count;

	qsort(rows->all, sorted, sizeof(*rows->all), name_compare);
	json_each(declared, records, "declared") {
		const struct job_row row = row_of(json_text(declared, "name"), NULL);

		if (!pattern_is_prefix(row.name) &&
			!bsearch(&row, rows->all, sorted, sizeof(row), name_compare))
			rows->all[rows->count++] = row;
	}
	qsort(rows->all, rows->count, sizeof(*rows->all), name_compare);
}

bool job_row_owns(const struct job_row *row, const struct party *party)
{
	if (names_have(json_text(party->json, "no_run_of"), row->name))
		return false;
	return !row->watch || json_true(row->record, "declared") ||
		party->uid == json_int(row->record, "uid", 0);
}

/* Stores the status of the row's lock. A lost run is a failure, although the job's record has it only once the lock
 * is free. */
static void row_lock_set(struct job_row *row, const cJSON *lock)
{
	row->lock = lock_of(lock);
	json_each(holder, lock, "holders") {
		const struct party party = party_of(holder);

		if (party.run_lost && job_row_owns(row, &party))
			row->lost = holder;
	}
	if (row->lost && row->health != HEALTH_OVERDUE)
		row->health = HEALTH_FAILED;
}

/* Stores the status `lock` in each row with that lock's name, or adds a row if there is none. Only the first `sorted`
 * rows are searched; they must be sorted by name. */
static void lock_add(struct job_rows *rows, size_t sorted, const cJSON *lock)
{
	const struct job_row key = row_of(json_text(lock, "name"), NULL);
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
	const int64_t a_uid = json_int(a->record, "uid", 0), b_uid = json_int(b->record, "uid", 0);

	if (row_rank(a) != row_rank(b))
		return row_rank(a) - row_rank(b);
	return name_compare(a, b) ? name_compare(a, b) : (a_uid > b_uid) - (a_uid < b_uid);
}

bool job_rows_make(struct job_rows *rows, const cJSON *records, const cJSON *status)
{
	const size_t most = (size_t)json_count(records, "jobs") +
		(size_t)json_count(records, "declared") + (size_t)json_count(status, "locks") + 1;
	const cJSON *record = cJSON_GetArrayItem(cJSON_GetObjectItem(records, "jobs"), 0);

	*rows = (struct job_rows){.all = calloc(most, sizeof(*rows->all)),
		.policy = {.records = records, .status = status}};
	if (!rows->all)
		return false;
	while (record)
		record = name_add(rows, record);
	declarations_add(rows, records);
	const size_t sorted = rows->count;

	json_each(lock, status, "locks")
		if (!spelling_is_path(json_text(lock, "name")))
			lock_add(rows, sorted, lock);
	if (*json_text(status, "name"))
		lock_add(rows, sorted, status);
	assert(rows->count <= most);
	return true;
}

void job_rows_select(struct job_rows *rows,
	bool (*wanted)(const struct job_row *row, const void *context), const void *context)
{
	const int64_t now_ms = record_time_ms(rows->policy.records, "now");
	size_t kept = 0;

	for (size_t i = 0; i < rows->count; i++)
		if (wanted(&rows->all[i], context))
			rows->all[kept++] = rows->all[i];
	rows->count = kept;
	policy_index(&rows->policy);
	for (struct job_row *row = rows->all; row < rows->all + rows->count; row++) {
		row->declared = policy_declared(&rows->policy, row->name);
		if (!row->lock.json)
			row->lock.freeze = freeze_of(policy_freeze(&rows->policy, row->name));
		row->now_ms = now_ms;
	}
	qsort(rows->all, rows->count, sizeof(*rows->all), row_compare);
}

void job_rows_finish(struct job_rows *rows)
{
	free(rows->all);
	policy_finish(&rows->policy);
	cJSON_Delete(rows->freezes);
	*rows = (struct job_rows){0};
}

bool job_row_is_current(const struct job_row *row)
{
	const bool frozen = freezes_have(row->lock.json, row->name);
	const bool used = row->lock.holders + row->lock.waiters > 0;

	return row->watch || json_true(row->record, "wants_watch") || used || frozen ||
		json_is(row->declared, "name", row->name) ||
		row->now_ms - row->ended_ms <= CURRENT_MS;
}

bool job_row_ran_since(const struct job_row *row, int64_t since_ms)
{
	return row->record && row->ended_ms >= since_ms;
}
