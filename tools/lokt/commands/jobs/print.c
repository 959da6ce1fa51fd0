/* See print.h. */
#include "print.h"

#include <locale.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/json_exact.h"
#include "base/moment.h"
#include "base/output.h"
#include "base/statusline.h"
#include "base/table.h"
#include "clauses.h"
#include "words.h"

enum { COLUMN_JOB, COLUMN_STATE, COLUMN_RUNS, COLUMN_LAST_OK, COLUMN_NOW, COLUMNS };

#define GAPS (2 * (COLUMNS - 1))
#define RUNS_LEAST 4 /* the least width of the column RUNS, that of its heading */

static const struct column columns[COLUMNS] = {
	[COLUMN_JOB] = {.head = "JOB", .leaves = 44}, /* room for STATE and NOW */
	[COLUMN_STATE] = {.head = "STATE"},
	[COLUMN_RUNS] = {.head = "RUNS", .rank = 3},
	[COLUMN_LAST_OK] = {.head = "LAST OK", .rank = 2},
	[COLUMN_NOW] = {.head = "NOW", .rank = 1, .cut = 28},
};

/* ---- the table ---- */

/* Returns how many runs each row may show. On a terminal, the oldest runs are dropped to make room for the column NOW,
 * whose text should stay whole if it reports trouble or a skipped run. */
static size_t runs_fit(const struct job_rows *rows, const struct job_words words[])
{
	size_t title = strlen("JOB"), state = 0, last_ok = strlen("LAST OK"), now = 0;
	const size_t room = output_width();

	if (room == 0)
		return SIZE_MAX;
	setlocale(LC_CTYPE, "C.UTF-8"); /* as table_print() does */
	for (size_t i = 0; i < rows->count; i++) {
		const size_t wanted = text_width(words[i].now);
		const bool whole = rows->all[i].trouble || *overlap_clause(&rows->all[i]);

		if (!column_overhangs(&columns[COLUMN_JOB], text_width(words[i].title)))
			title = MAX(title, text_width(words[i].title));
		state = MAX(state, strlen(words[i].state));
		last_ok = MAX(last_ok, strlen(words[i].last_ok));
		now = MAX(now, whole ? wanted : MIN(wanted, columns[COLUMN_NOW].cut));
	}
	const size_t others = title + state + last_ok + now + GAPS;

	return room > others + RUNS_LEAST ? room - others : RUNS_LEAST;
}

static const char *state_style(const struct job_row *row)
{
	if (row->trouble)
		return BOLD ";" RED;
	if (row->acked)
		return YELLOW;
	switch (row->verdict) {
	case VERDICT_OK: return GREEN;
	case VERDICT_EXCUSED: return CYAN;
	case VERDICT_FAILED: return job_row_is_stopped(row) ? DIM : YELLOW;
	default: return DIM;
	}
}

static void row_add(struct table *table, const struct job_row *row, const struct job_words *words,
	const char *runs)
{
	table_row(table);
	table_cell(table, COLUMN_JOB, words->title, row->trouble ? BOLD : NULL);
	table_cell(table, COLUMN_STATE, words->state, state_style(row));
	if (*runs)
		table_cell(table, COLUMN_RUNS, runs, NULL);
	table_cell(table, COLUMN_LAST_OK, words->last_ok, row->success_ms ? NULL : DIM);
	if (*words->now)
		table_cell(table, COLUMN_NOW, words->now, NULL);
}

bool job_rows_print(const struct job_rows *rows)
{
	struct job_words *words = calloc(rows->count + 1, sizeof(*words));
	const bool utf8 = output_is_utf8();
	struct table table;

	if (!words)
		return false;
	for (size_t i = 0; i < rows->count; i++)
		words[i] = job_words_of(&rows->all[i]);
	const size_t most = runs_fit(rows, words);

	table_init(&table, columns, COLUMNS);
	for (size_t i = 0; i < rows->count; i++)
		row_add(&table, &rows->all[i], &words[i],
			job_runs_text(rows->all[i].runs, most, utf8));
	const bool whole = !table.failed;

	if (whole && rows->count > 0)
		table_print(&table, output_colour(stdout));
	table_finish(&table);
	free(words);
	return whole;
}

/* ---- JSON ---- */

/* Adds `text` to a JSON object as the member `key`, or null if `text` is NULL. */
static bool text_add(cJSON *object, const char *key, const char *text)
{
	return text ? cJSON_AddStringToObject(object, key, text)
		    : cJSON_AddNullToObject(object, key);
}

/* Copies the member `key` of `record` to `object`, or adds null if `record` lacks it. */
static bool member_copy(cJSON *object, const cJSON *record, const char *key)
{
	const cJSON *member = cJSON_GetObjectItemCaseSensitive(record, key);

	return member ? cJSON_AddItemToObject(object, key, cJSON_Duplicate(member, true))
		      : cJSON_AddNullToObject(object, key) != NULL;
}

static bool row_write(cJSON *array, const struct job_row *row)
{
	cJSON *item = cJSON_CreateObject();
	const struct job_words words = job_words_of(row);
	char success[MOMENT_STAMP];

	moment_stamp(success, row->success_ms);
	return cJSON_AddItemToArray(array, item) && text_add(item, "name", row->name) &&
		member_copy(item, row->record->json, "uid") &&
		cJSON_AddBoolToObject(item, "trouble", row->trouble) &&
		text_add(item, "state", verdict_word(row->verdict)) &&
		text_add(item, "cause", words.cause) && text_add(item, "detail", words.now) &&
		text_add(item, "runs", row->runs) &&
		member_copy(item, row->record->json, "failures") &&
		text_add(item, "last_success_ts", row->success_ms ? success : NULL) &&
		member_copy(item, row->record->json, "last") &&
		member_copy(item, row->record->json, "watch") &&
		cJSON_AddNumberToObject(item, "holders", row->lock->nholders) &&
		cJSON_AddNumberToObject(item, "waiters", row->lock->nwaiters) &&
		cJSON_AddBoolToObject(item, "declared", row->declared != NULL) &&
		cJSON_AddBoolToObject(item, "frozen", row->freeze != NULL);
}

bool job_rows_add_json(cJSON *object, const char *key, const struct job_rows *rows)
{
	cJSON *array = cJSON_AddArrayToObject(object, key);
	bool whole = array != NULL;

	for (size_t i = 0; whole && i < rows->count; i++)
		whole = row_write(array, &rows->all[i]);
	return whole;
}

bool job_rows_print_json(const struct job_rows *rows, const struct sample *sample, size_t more)
{
	cJSON *all = cJSON_CreateObject();
	bool whole = member_copy(all, sample->records->json, "now") &&
		cJSON_AddBoolToObject(all, "current", sample->current) &&
		cJSON_AddNumberToObject(all, "more", (double)more) &&
		job_rows_add_json(all, "jobs", rows);
	cJSON *freezes = cJSON_AddArrayToObject(all, "freezes");

	whole = whole && freezes;
	for (size_t i = 0; whole && i < rows->nwide; i++)
		whole = cJSON_AddItemReferenceToArray(freezes, rows->wide[i]->json);
	char *text = whole ? json_format(all) : NULL;

	whole = text != NULL;
	if (whole)
		puts(text);
	cJSON_free(text);
	cJSON_Delete(all);
	return whole;
}
