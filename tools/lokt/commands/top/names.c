/* See names.h. */
#include "names.h"

#include <inttypes.h>
#include <stdio.h>

#include "base/str.h"
#include "base/duration.h"
#include "client/proc/job_command.h"
#include "client/proc/place.h"
#include "base/output.h"
#include "client/view/view.h"
#include "explain/named.h"
#include "explain/refusal.h"

const struct column names_columns[NAMES_COLUMNS] = {
	[NAMES_NAME] = {.head = "NAME", .least = 10},
	[NAMES_STATE] = {.head = "STATE", .least = 9, .rank = 1},
	[NAMES_HOLDER] = {.head = "HOLDER", .least = 7, .cut = 10, .label = true, .rank = 2},
	[NAMES_PID] = {.head = "PID", .least = 7, .right = true, .rank = 7},
	[NAMES_AGE] = {.head = "AGE", .least = 6, .right = true, .rank = 3},
	[NAMES_TTL] = {.head = "TTL", .least = 6, .right = true, .rank = 6},
	[NAMES_WAIT] = {.head = "WAIT", .least = 4, .right = true, .rank = 4},
	[NAMES_LONGEST] = {.head = "LONGEST", .least = 7, .right = true, .rank = 9},
	[NAMES_THAW] = {.head = "THAW", .least = 6, .right = true, .rank = 8},
	[NAMES_PLACE] = {.head = "RUNS IN", .least = 9, .cut = 22, .optional = true, .rank = 10},
	[NAMES_COMMAND] = {.head = "COMMAND", .least = 7, .cut = 10, .optional = true, .rank = 5},
	[NAMES_REASON] = {.head = "REASON", .least = 6, .cut = 16, .optional = true, .rank = 4},
};

const struct column people_columns[PEOPLE_COLUMNS] = {
	[PEOPLE_ROLE] = {.head = "", .least = 6},
	[PEOPLE_OWNER] = {.head = "OWNER", .least = 8, .cut = 16, .label = true},
	[PEOPLE_PID] = {.head = "PID", .least = 7, .right = true, .rank = 1},
	[PEOPLE_FOR] = {.head = "FOR", .least = 6, .right = true, .rank = 2},
	[PEOPLE_LEFT] = {.head = "TTL", .least = 6, .right = true, .rank = 3},
	[PEOPLE_TOKEN] = {.head = "TOKEN", .least = 9, .right = true, .rank = 4},
	[PEOPLE_MODE] = {.head = "MODE", .least = 9, .cut = 9, .rank = 5},
	[PEOPLE_STATUS] = {.head = "PROCESS", .least = 9, .rank = 8},
	[PEOPLE_UID] = {.head = "UID", .least = 6, .right = true, .rank = 9},
	[PEOPLE_PLACE] = {.head = "RUNS IN", .least = 22, .cut = 22, .optional = true, .rank = 7},
	[PEOPLE_COMMAND] = {.head = "COMMAND", .least = 7, .cut = 10, .optional = true, .rank = 6},
	[PEOPLE_REASON] = {.head = "REASON", .least = 6, .cut = 16, .optional = true, .rank = 3},
};

static void cell_put(char *cell, const char *text)
{
	snprintf(cell, GRID_CELL, "%s", text);
}

static void number_put(char *cell, int64_t number)
{
	cell_put(cell, number > 0 ? str("%" PRId64, number) : "-");
}

/* The process that has the hold now. A lease is of none. */
static void pid_put(char *cell, const struct party *person)
{
	number_put(cell, party_has_lease(person) ? 0 : person->pid);
}

/* "ada", or "ada@web1" on a cluster. */
static void owner_put(char *cell, const struct party *person)
{
	cell_put(cell,
		person != &nobody ? str_join("@", who_cell(&person->by), person->by.host) : "-");
}

/* Returns the time that the hold has left, or else that until the next run of a cooldown. A terminal may have no room for
 * THAW, so there a freeze has its time here too. */
static int64_t ttl_find(const struct lock_view *lock)
{
	if (lock->holders && !named_is_pool(lock))
		return lock->holder->left_ms;
	if (lock->freeze)
		return output_width() > 0 ? lock->thaw_ms : -1;
	return cooldown_next_ms(lock->cooldown);
}

void names_cells(struct cells *cells, const struct row *row)
{
	char(*text)[GRID_CELL] = cells->text;
	const struct lock_view *lock = row->lock;

	/* The rows of a pool's named slots show its holders. */
	const struct party *holder = named_is_pool(lock) ? &nobody : lock->holder;

	cell_put(text[NAMES_NAME], lock->name);
	cell_put(text[NAMES_STATE],
		str_join(", ", row_state(row),
			str_if(lock->declared && lock->declared->fair, "fair")));
	owner_put(text[NAMES_HOLDER], holder);
	pid_put(text[NAMES_PID], holder);
	duration_abridge(text[NAMES_AGE], GRID_CELL, holder->age_ms);
	duration_abridge(text[NAMES_TTL], GRID_CELL, ttl_find(lock));
	number_put(text[NAMES_WAIT], lock->nwaiters);
	duration_abridge(text[NAMES_LONGEST], GRID_CELL, row->longest_ms);
	duration_abridge(text[NAMES_THAW], GRID_CELL, lock->thaw_ms);
	place_spell(text[NAMES_PLACE], holder);
	cell_put(text[NAMES_REASON], holder->reason);
	job_command(text[NAMES_COMMAND], output_width() > 0 ? holder : &nobody);
}

/* Returns "exclusive", "shared", "1 of 4", or all names of a group. */
static const char *mode_text(const struct party *person)
{
	const char *names = person->names;

	if (*names)
		return str("%s%s", person->shared ? "shared " : "", names);
	if (person->slots > 1 && !*person->call)
		return str("%" PRId64 " of %" PRId64, person->take, person->slots);
	return str_join(" ", person->mode, person->call);
}

static const char *process_state_text(const struct party *person)
{
	const char *status = person->pid_status;

	if (person->state == PARTY_LOST_RUN)
		return "lost";
	if (person->state == PARTY_INHERITED)
		return "inherited";
	if (person->by.remote)
		return "remote";
	return *status ? status : "-";
}

void people_cells(struct cells *cells, const struct party *person)
{
	char(*text)[GRID_CELL] = cells->text;
	const char *numbers = numbers_text(person, NULL);
	const bool waits = person->state == PARTY_WAITS;

	cell_put(text[PEOPLE_ROLE], waits ? str("%" PRId64, person->position) : "holds");
	owner_put(text[PEOPLE_OWNER], person);
	pid_put(text[PEOPLE_PID], person);
	duration_abridge(text[PEOPLE_FOR], GRID_CELL, waits ? person->waited_ms : person->age_ms);
	duration_abridge(text[PEOPLE_LEFT], GRID_CELL, person->left_ms);
	number_put(text[PEOPLE_TOKEN], person->token);
	cell_put(text[PEOPLE_MODE],
		person->first /* the cell is narrow, and the terms begin with that word */
			? str_join(", ", terms_text(person), mode_text(person))
			: str_join(", ", mode_text(person),
				  str_if(*numbers, "slot%s %s", str_plural(person->take), numbers),
				  terms_text(person)));
	cell_put(text[PEOPLE_STATUS], process_state_text(person));
	cell_put(text[PEOPLE_UID], str("%" PRId64, person->by.uid));
	place_spell(text[PEOPLE_PLACE], person);
	job_command(text[PEOPLE_COMMAND], person);
	cell_put(text[PEOPLE_REASON], person->reason);
}
