/* See status_table.h. */
#include "status_table.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "base/duration.h"
#include "base/json.h"
#include "base/output.h"
#include "base/prose.h"
#include "base/spelling.h"
#include "client/freeze.h"
#include "client/cluster.h"
#include "client/job_command.h"
#include "client/keeper.h"
#include "client/place.h"
#include "explain/refusal.h"

enum lock_column {
	LOCK_NAME,
	LOCK_STATE,
	LOCK_OWNER,
	LOCK_HOST,
	LOCK_PID,
	LOCK_AGE,
	LOCK_LEFT,
	LOCK_WAITING,
	LOCK_THAW,
	LOCK_SLOT,
	LOCK_PLACE,
	LOCK_COMMAND,
	LOCK_REASON,
	LOCK_COLUMNS
};

/* Scripts read these. */
static const struct column piped_columns[LOCK_COLUMNS] = {
	[LOCK_NAME] = {.head = "NAME"},
	[LOCK_STATE] = {.head = "STATE"},
	[LOCK_OWNER] = {.head = "OWNER"},
	[LOCK_HOST] = {.head = "HOST", .optional = true},
	[LOCK_PID] = {.head = "PID"},
	[LOCK_AGE] = {.head = "HELD FOR"},
	[LOCK_LEFT] = {.head = "EXPIRES IN"},
	[LOCK_WAITING] = {.head = "WAITING"},
	[LOCK_THAW] = {.head = "THAWS IN"},
	[LOCK_SLOT] = {.head = "SLOT", .optional = true},
	[LOCK_PLACE] = {.head = "RUNS IN", .optional = true},
	[LOCK_REASON] = {.head = "REASON", .optional = true},
};

/* LEFT is also the time of a freeze or a cooldown. */
static const struct column shown_columns[LOCK_COLUMNS] = {
	[LOCK_NAME] = {.head = "NAME"},
	[LOCK_STATE] = {.head = "STATE"},
	[LOCK_OWNER] = {.head = "OWNER", .rank = 1, .cut = 9, .label = true, .optional = true},
	[LOCK_HOST] = {.head = "HOST", .rank = 4, .cut = 7, .label = true, .optional = true},
	[LOCK_PID] = {.head = "PID", .rank = 7, .optional = true, .right = true},
	[LOCK_AGE] = {.head = "HELD", .rank = 3, .optional = true, .right = true},
	[LOCK_LEFT] = {.head = "LEFT", .rank = 6, .optional = true, .right = true},
	[LOCK_WAITING] = {.head = "WAIT", .rank = 2, .optional = true, .right = true},
	[LOCK_SLOT] = {.head = "SLOT", .rank = 8, .optional = true},
	[LOCK_PLACE] = {.head = "RUNS IN", .rank = 9, .cut = 22, .optional = true},
	[LOCK_COMMAND] = {.head = "COMMAND", .rank = 5, .cut = 10, .optional = true},
	[LOCK_REASON] = {.head = "REASON", .rank = 4, .cut = 16, .optional = true},
};

static bool is_shown(const struct table *table)
{
	return table->columns == shown_columns;
}

/* Puts a number of milliseconds into a cell; a dash where there is none. */
static void cell_time(struct table *table, size_t column, int64_t ms)
{
	char text[DURATION_TEXT];

	if (is_shown(table))
		duration_abridge(text, sizeof(text), ms);
	else
		duration_spell(text, ms);
	table_cell(table, column, ms < 0 ? "-" : text, ms < 0 ? DIM : NULL);
}

void status_cell_process(struct table *table, size_t column, const cJSON *item, const char *word)
{
	const bool orphan = cJSON_IsTrue(cJSON_GetObjectItemCaseSensitive(item, "orphan"));
	const int64_t keeper = keeper_first(item);
	const int64_t pid = keeper ? keeper : json_int(item, orphan ? "kept_by" : "pid", 0);
	char text[128 + PLACE_TEXT] = "-", place[PLACE_TEXT];

	if (holder_is_lease(item))
		strcpy(text, "lease");
	else if (pid > 0)
		snprintf(text, sizeof(text), "%s%" PRId64 "%s", word, pid,
			orphan ? " (orphan)" : "");
	else if (orphan)
		strcpy(text, "orphan");
	if (*word)
		host_append(text, sizeof(text), item);
	if (*word && *place_spell(place, item))
		text_append(text, sizeof(text), " in %s", place);
	table_cell(table, column, text, *text == '-' ? DIM : NULL);
}

/* The table has this column only while a holder has a slot. */
static void cell_slot(struct table *table, const cJSON *holder, const char *name)
{
	char text[SLOTS_TEXT] = "";

	if (slots_append(text, sizeof(text), holder, name) == 0 && !slots_spell(text, holder))
		return;
	text_append(text, sizeof(text), " (of %" PRId64 ")", json_int(holder, "slots", 1));
	table_cell(table, LOCK_SLOT, text, NULL);
}

void status_cooldown_print(const cJSON *lock)
{
	char text[REFUSAL_TEXT];

	if (!json_object(lock, "cooldown"))
		return;
	cooldown_spell(text, json_object(lock, "cooldown"));
	prose("%s is %s\n", json_text(lock, "name"), text);
}

const char *status_style(const char *state)
{
	return strcmp(state, "held") == 0 ? YELLOW : strcmp(state, "frozen") == 0 ? CYAN : GREEN;
}

static void holder_cells(struct table *table, const cJSON *holder, const char *name, bool cluster)
{
	char place[PLACE_TEXT], command[PROCESS_COMMAND];

	table_cell(
		table, LOCK_OWNER, holder ? json_text(holder, "owner") : "-", holder ? NULL : DIM);
	if (cluster)
		table_cell(table, LOCK_HOST, host_of(holder) ? host_of(holder) : "-",
			holder ? NULL : DIM);
	status_cell_process(table, LOCK_PID, holder, "");
	cell_time(table, LOCK_AGE, json_int(holder, "age_ms", -1));
	cell_time(table, LOCK_LEFT, json_int(holder, "remaining_ms", -1));
	table_number(table, LOCK_WAITING, 0);
	cell_slot(table, holder, name);
	table_cell(table, LOCK_PLACE, place_spell(place, holder), NULL);
	table_cell(table, LOCK_REASON, json_text(holder, "reason"), NULL);
	if (is_shown(table))
		table_cell(table, LOCK_COMMAND, job_command(command, holder), NULL);
}

/* On a terminal the state also says what a cooldown or a pool is. */
static void cell_state(struct table *table, const cJSON *lock)
{
	const char *state = json_text(lock, "state"), *style = status_style(state);
	const int64_t slots = json_int(json_object(lock, "holder"), "slots", 1);
	char pool[48];

	snprintf(pool, sizeof(pool), "%" PRId64 " of %" PRId64, slots_used(lock), slots);
	if (is_shown(table) && strcmp(state, "free") == 0 && json_object(lock, "cooldown"))
		state = "cooldown";
	else if (is_shown(table) && strcmp(state, "held") == 0 && slots > 1)
		state = pool;
	table_cell(table, LOCK_STATE, state, style);
}

/* Fills the cells that only the first row of a lock has. */
static void lock_cells(struct table *table, const cJSON *lock)
{
	const cJSON *freeze = freezes_last(lock, NULL);
	const int64_t thaw_ms = json_int(freeze, "remaining_ms", -1);
	char name[SPELLING_ROOM + 16];

	snprintf(name, sizeof(name), "%s%s", json_text(lock, "name"),
		json_true(lock, "deleted") ? " (removed)" : "");
	table_cell(table, LOCK_NAME, name, BOLD);
	cell_state(table, lock);
	table_number(table, LOCK_WAITING, json_count(lock, "waiters"));
	if (!is_shown(table))
		cell_time(table, LOCK_THAW, thaw_ms);
	else if (!json_object(lock, "holder"))
		cell_time(table, LOCK_LEFT,
			freeze ? thaw_ms : cooldown_next_ms(json_object(lock, "cooldown")));
}

/* One line for a lock; more below it when several hold. */
static void lock_rows(struct table *table, const cJSON *lock, bool cluster)
{
	const cJSON *holder =
		cJSON_GetArrayItem(cJSON_GetObjectItemCaseSensitive(lock, "holders"), 0);

	for (bool first = true; first || holder; first = false) {
		table_row(table);
		holder_cells(table, holder, json_text(lock, "name"), cluster);
		if (first)
			lock_cells(table, lock);
		holder = holder ? holder->next : NULL;
	}
}

/* Returns true if no table says all about a freeze. */
static bool freeze_needs_line(const cJSON *freeze)
{
	return freeze_is_wide(json_text(freeze, "name")) || *json_text(freeze, "label") ||
		*json_text(freeze, "reason");
}

/* Prints what a lock's row on a terminal has no place for. */
static void notes_print(const cJSON *lock)
{
	const cJSON *freeze = json_object(lock, "freeze"),
		    *cooldown = json_object(lock, "cooldown");
	const bool held = json_object(lock, "holder");

	if (held && freeze && !freeze_needs_line(freeze))
		freeze_line_print(freeze);
	if (held ? !json_true(cooldown, "running") : freeze || cooldown_allows_retry(cooldown))
		status_cooldown_print(lock);
}

void status_table_print(const cJSON *status)
{
	struct table table;

	table_init(&table, output_width() > 0 ? shown_columns : piped_columns, LOCK_COLUMNS);
	freezes_each(freeze, status) {
		if (freeze_needs_line(freeze))
			freeze_line_print(freeze);
	}
	json_each(lock, status, "locks") {
		if (is_shown(&table))
			notes_print(lock);
		else
			status_cooldown_print(lock);
		lock_rows(&table, lock, json_object(status, "cluster"));
	}
	if (table.rows > 1)
		table_print(&table, output_colour(stdout));
	else if (!freezes_next(status, NULL))
		puts("nothing is held, waited for or frozen");
	table_finish(&table);
}
