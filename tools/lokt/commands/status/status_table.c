/* See status_table.h. */
#include "status_table.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "base/duration.h"
#include "base/output.h"
#include "base/prose.h"
#include "base/str.h"
#include "client/proc/job_command.h"
#include "client/proc/place.h"
#include "client/view/view.h"
#include "explain/named.h"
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

/* The columns when the output is not a terminal. Scripts depend on them. */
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

/* The columns on a terminal. For a lock without a holder, LEFT shows the time left of its freeze or cooldown. */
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

/* Puts the duration `ms` into a cell, or a dash if `ms` is negative. */
static void cell_time(struct table *table, size_t column, int64_t ms)
{
	char text[DURATION_TEXT];

	if (is_shown(table))
		duration_abridge(text, sizeof(text), ms);
	else
		duration_spell(text, ms);
	table_cell(table, column, ms < 0 ? "-" : text, ms < 0 ? DIM : NULL);
}

const char *status_process_text(const struct party *party, const char *word)
{
	const int64_t pid = party->state == PARTY_ORPHAN ? party->kept_by : party->pid;

	if (party_has_lease(party))
		return "lease";
	if (pid > 0)
		return str("%s%" PRId64 "%s", word, pid,
			party->state == PARTY_ORPHAN ? " (orphan)" : "");
	return party->state == PARTY_ORPHAN ? "orphan" : "-";
}

/* Fills the SLOT cell, if the holder has slots of a pool. The column is left out if no row fills it. */
static void cell_slot(struct table *table, const struct party *holder, const char *name)
{
	const char *text = numbers_text(holder, name), *names = named_slots_text(holder, name);

	if (*names)
		table_cell(table, LOCK_SLOT, names, NULL);
	if (holder->pools)
		return;
	if (!*text)
		text = slots_text(holder);
	if (*text)
		table_cell(table, LOCK_SLOT, str("%s (of %" PRId64 ")", text, holder->slots), NULL);
}

void status_cooldown_print(const struct lock_view *lock)
{
	if (lock->cooldown)
		prose("%s is %s\n", lock->name, cooldown_text(lock->cooldown));
}

const char *status_style(const char *state)
{
	return strcmp(state, "held") == 0 ? YELLOW : strcmp(state, "frozen") == 0 ? CYAN : GREEN;
}

static void holder_cells(
	struct table *table, const struct party *holder, const char *name, bool cluster)
{
	const bool held = holder != &nobody;
	const char *style = held ? NULL : DIM, *process = status_process_text(holder, "");
	char place[PLACE_TEXT], command[PROCESS_COMMAND];

	table_cell(table, LOCK_OWNER, held ? who_cell(&holder->by) : "-", style);
	if (cluster)
		table_cell(table, LOCK_HOST, *holder->by.host ? holder->by.host : "-", style);
	table_cell(table, LOCK_PID, process, *process == '-' ? DIM : NULL);
	cell_time(table, LOCK_AGE, holder->age_ms);
	cell_time(table, LOCK_LEFT, holder->left_ms);
	table_number(table, LOCK_WAITING, 0);
	cell_slot(table, holder, name);
	table_cell(table, LOCK_PLACE, place_spell(place, holder), NULL);
	table_cell(table, LOCK_REASON, holder->reason, NULL);
	if (is_shown(table))
		table_cell(table, LOCK_COMMAND, job_command(command, holder), NULL);
}

/* Fills the STATE cell. On a terminal, a free lock in a cooldown shows "cooldown", a pool shows its used slots, such
 * as "2 of 4", and a lock that only a lost run holds shows "lost". */
static void cell_state(struct table *table, const struct lock_view *lock)
{
	const char *state = lock->state;

	if (is_shown(table) && strcmp(state, "free") == 0 && lock->cooldown)
		state = "cooldown";
	else if (is_shown(table) && named_is_pool(lock) && strcmp(state, "frozen") != 0)
		state = str("%d of %d", named_count(lock).held, named_count(lock).all);
	else if (is_shown(table) && lock->holder->slots > 1)
		state = str("%" PRId64 " of %" PRId64, lock->used, lock->holder->slots);
	else if (is_shown(table) && lock->nholders == 1 && lock->holder->state == PARTY_LOST_RUN)
		state = "lost";
	table_cell(table, LOCK_STATE, state, status_style(lock->state));
}

/* Fills the cells that only the first row of a lock has. */
static void lock_cells(struct table *table, const struct lock_view *lock)
{
	table_cell(
		table, LOCK_NAME, str("%s%s", lock->name, lock->deleted ? " (removed)" : ""), BOLD);
	cell_state(table, lock);
	table_number(table, LOCK_WAITING, lock->nwaiters);
	if (!is_shown(table))
		cell_time(table, LOCK_THAW, lock->thaw_ms);
	else if (!lock->holders)
		cell_time(table, LOCK_LEFT,
			lock->freeze ? lock->thaw_ms : cooldown_next_ms(lock->cooldown));
}

/* Adds a lock's rows to the table: one for each holder, or a single row if it has no holder. On a terminal a
 * pool with named slots gets a single row too, since the rows of its slots follow with the holders. */
static void lock_rows(struct table *table, const struct lock_view *lock, bool cluster)
{
	const struct party *holder = lock->holders;

	if (is_shown(table) && named_is_pool(lock))
		holder = NULL;
	for (bool first = true; first || holder; first = false) {
		table_row(table);
		holder_cells(table, holder ? holder : &nobody, lock->name, cluster);
		if (first)
			lock_cells(table, lock);
		holder = holder ? holder->next : NULL;
	}
}

/* Returns true if a freeze needs its own line above the table, because it covers many locks, or has a label or a
 * reason. */
static bool freeze_needs_line(const struct freeze_view *freeze)
{
	return freeze->wide || *freeze->label || *freeze->reason;
}

/* Prints a line about the lock's freeze or cooldown, if the lock's row on a terminal cannot show it fully. */
static void notes_print(const struct lock_view *lock)
{
	const struct freeze_view *freeze = lock->main_freeze;
	const struct cooldown_view *cooldown = lock->cooldown;
	const bool held = lock->holders;

	if (held && freeze && !freeze_needs_line(freeze))
		prose("%s\n", freeze_sentence(freeze));
	if (cooldown && (held ? !cooldown->running : freeze || cooldown_allows_retry(cooldown)))
		status_cooldown_print(lock);
}

/* Prints a line for each holder whose run is lost, since its row looks like that of any other lease. */
static void lost_runs_print(const struct lock_view *lock)
{
	view_each(holder, lock, holders)
		if (holder->state == PARTY_LOST_RUN)
			prose("%s is %s\n", lock->name, holder_text(holder));
}

void status_table_print(const struct mount_view *status)
{
	const void *mark = str_mark();
	struct table table;

	table_init(&table, output_width() > 0 ? shown_columns : piped_columns, LOCK_COLUMNS);
	view_each(freeze, status, freezes)
		if (freeze_needs_line(freeze))
			prose("%s\n", freeze_sentence(freeze));
	view_each(lock, status, locks) {
		if (is_shown(&table))
			notes_print(lock);
		else
			status_cooldown_print(lock);
		lost_runs_print(lock);
		lock_rows(&table, lock, status->cluster);
		str_release(mark);
	}
	if (table.rows > 1)
		table_print(&table, output_colour(stdout));
	else if (!status->freezes)
		puts("nothing is held, waited for or frozen");
	table_finish(&table);
}
