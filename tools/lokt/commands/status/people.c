/* See people.h. */
#include "people.h"

#include <inttypes.h>

#include "base/duration.h"
#include "base/output.h"
#include "base/str.h"
#include "base/table.h"
#include "client/proc/job_command.h"
#include "client/proc/place.h"
#include "explain/party.h"
#include "explain/ranges.h"
#include "status_table.h"

enum person_column {
	PERSON_ROLE,
	PERSON_OWNER,
	PERSON_PROCESS,
	PERSON_AGE,
	PERSON_TERMS,
	PERSON_GRANT,
	PERSON_COMMAND,
	PERSON_REASON,
	PERSON_COLUMNS
};

/* The details of one name lose nothing in a narrow terminal. */
static const struct column person_columns[PERSON_COLUMNS] = {
	[PERSON_PROCESS] = {.rank = 2, .spills = true},
	[PERSON_AGE] = {.rank = 1, .spills = true},
	[PERSON_TERMS] = {.rank = 3, .spills = true},
	[PERSON_GRANT] = {.rank = 4, .spills = true},
	[PERSON_COMMAND] = {.rank = 5, .spills = true},
	[PERSON_REASON] = {.rank = 6, .spills = true},
};

/* Returns how a holder holds: "exclusive", "shared flock, byte 7", "one of 4 slots, slot 2". */
static const char *manner_text(const struct party *holder)
{
	const char *numbers = numbers_text(holder, NULL);
	const char *manner =
		str_join(", ", str_join(" ", holder->mode, holder->call), ranges_text(holder));

	if (holder->take > 1)
		manner = str("%" PRId64 " of %" PRId64 " slots", holder->take, holder->slots);
	else if (holder->slots > 1)
		manner = str("one of %" PRId64 " slots", holder->slots);
	return str_join(
		", ", manner, str_if(*numbers, "slot%s %s", str_plural(holder->take), numbers));
}

/* Returns a holder's mode, token, uid and host, the names of its group, and the process that has inherited the hold. */
static const char *grant_text(const struct party *holder)
{
	return str_join(", ", manner_text(holder),
		str("token %" PRId64 ", uid %" PRId64 "%s", holder->token, holder->by.uid,
			str_if(!*holder->by.host, " on %s", holder->by.host_name)),
		str_opt("as ", holder->names), keeper_text(holder));
}

/* Adds a row with the cells that holders and waiters share. `pid` is the text that names the process. */
static void person_row(
	struct table *table, const char *role, const struct party *person, const char *pid)
{
	const bool waits = person->state == PARTY_WAITS;
	char place[PLACE_TEXT];
	const char *process = str(
		"%s%s%s", pid, host_text(&person->by), str_opt(" in ", place_spell(place, person)));

	table_row(table);
	table_cell(table, PERSON_ROLE, role, DIM);
	table_cell(table, PERSON_OWNER, who_cell(&person->by), waits ? NULL : BOLD);
	table_cell(table, PERSON_PROCESS, process, *process == '-' ? DIM : NULL);
	table_cell(table, PERSON_AGE,
		str("for %s", duration_text(waits ? person->waited_ms : person->age_ms)), NULL);
}

static void holder_row(struct table *table, const struct party *holder)
{
	char command[PROCESS_COMMAND];

	person_row(table, "holder", holder, status_process_text(holder, "pid "));
	if (holder->left_ms >= 0)
		table_cell(table, PERSON_TERMS,
			str("expires in %s", duration_text(holder->left_ms)), YELLOW);
	table_cell(table, PERSON_GRANT, grant_text(holder), DIM);
	if (output_width() > 0 && *job_command(command, holder))
		table_cell(table, PERSON_COMMAND, str("runs %s", command), NULL);
	if (*holder->reason)
		table_cell(table, PERSON_REASON, holder_reason_text(holder), NULL);
}

const char *waiter_word(const struct party *waiter)
{
	return str("%s%" PRId64,
		str_if(waiter->by.host_id != 0, "%" PRId64 ":", waiter->by.host_id), waiter->pid);
}

static void waiter_row(struct table *table, const struct party *waiter, const char *pid)
{
	const char *terms = waiter->names;

	if (!*terms && waiter->shared)
		terms = waiter->mode;
	terms = str_join(", ", terms, terms_text(waiter));
	person_row(table, str("waiter %" PRId64, waiter->position), waiter, pid);
	if (*terms)
		table_cell(table, PERSON_TERMS, terms, DIM);
	if (*waiter->reason)
		table_cell(table, PERSON_REASON, holder_reason_text(waiter), NULL);
}

void people_print(const struct lock_view *status, bool colour)
{
	struct table table;

	table_init(&table, person_columns, PERSON_COLUMNS);
	view_each(holder, status, holders)
		holder_row(&table, holder);
	view_each(waiter, status, waiters)
		waiter_row(&table, waiter, status_process_text(waiter, "pid "));
	table_print(&table, colour);
	table_finish(&table);
}

void people_print_queue(const struct lock_view *status, bool colour)
{
	struct table table;

	table_init(&table, person_columns, PERSON_COLUMNS);
	view_each(waiter, status, waiters)
		waiter_row(
			&table, waiter, waiter->pid > 0 ? str("pid %s", waiter_word(waiter)) : "-");
	table_print(&table, colour);
	table_finish(&table);
}
