/* See names.h. */
#include "names.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "client/cluster.h"
#include "base/duration.h"
#include "base/json.h"
#include "client/job_command.h"
#include "client/keeper.h"
#include "client/place.h"
#include "base/output.h"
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

static void number_put(char *cell, int64_t number)
{
	if (number > 0)
		snprintf(cell, GRID_CELL, "%" PRId64, number);
	else
		strcpy(cell, "-");
}

/* The process that has the hold now. A lease is of none. */
static void pid_put(char *cell, const cJSON *person)
{
	bool lease = holder_is_lease(person);
	int64_t keeper = keeper_first(person);

	number_put(cell, lease ? 0 : keeper ? keeper : json_int(person, "pid", 0));
}

/* "ada", or "ada@web1" on a cluster. */
static void owner_put(char *cell, const cJSON *person)
{
	const char *host = host_of(person);

	snprintf(cell, GRID_CELL, "%s%s%s", person ? json_text(person, "owner") : "-",
		host ? "@" : "", host ? host : "");
}

/* Returns the time that the hold has left, or else that until the next run of a cooldown. A terminal may have no room for
 * THAW, so there a freeze has its time here too. */
static int64_t ttl_find(const struct row *row)
{
	if (row->holder)
		return json_int(row->holder, "remaining_ms", -1);
	if (row->freeze)
		return output_width() > 0 ? json_int(row->freeze, "remaining_ms", -1) : -1;
	return cooldown_next_ms(row->cooldown);
}

void names_cells(struct cells *cells, const struct row *row)
{
	char(*text)[GRID_CELL] = cells->text;

	snprintf(text[NAMES_NAME], GRID_CELL, "%s", row->name);
	row_state(text[NAMES_STATE], row);
	owner_put(text[NAMES_HOLDER], row->holder);
	pid_put(text[NAMES_PID], row->holder);
	duration_abridge(text[NAMES_AGE], GRID_CELL, row->age_ms);
	duration_abridge(text[NAMES_TTL], GRID_CELL, ttl_find(row));
	number_put(text[NAMES_WAIT], (int64_t)row->waiters);
	duration_abridge(text[NAMES_LONGEST], GRID_CELL, row->longest_ms);
	duration_abridge(text[NAMES_THAW], GRID_CELL, json_int(row->freeze, "remaining_ms", -1));
	place_spell(text[NAMES_PLACE], row->holder);
	snprintf(text[NAMES_REASON], GRID_CELL, "%s", json_text(row->holder, "reason"));
	job_command(text[NAMES_COMMAND], output_width() > 0 ? row->holder : NULL);
}

/* "exclusive", "shared", "1 of 4", or of a group, all its names. */
static void mode_put(char *cell, const cJSON *person)
{
	const char *mode = json_text(person, "mode");
	int64_t slots = json_int(person, "slots", 1);
	char names[GRID_CELL / 2];

	json_names(names, sizeof(names), person);
	if (*names)
		snprintf(cell, GRID_CELL, "%s%s", strcmp(mode, "shared") == 0 ? "shared " : "",
			names);
	else if (holder_call(person))
		snprintf(cell, GRID_CELL, "%s %s", mode, holder_call(person));
	else if (slots > 1)
		snprintf(cell, GRID_CELL, "%zu of %" PRId64, slots_taken(person), slots);
	else
		snprintf(cell, GRID_CELL, "%s", mode);
}

void people_cells(struct cells *cells, const cJSON *person)
{
	char(*text)[GRID_CELL] = cells->text;
	int64_t position = json_int(person, "position", 0);
	const char *status = host_is_remote(person) ? "remote" : json_text(person, "pid_status");
	char numbers[GRID_CELL] = "";

	if (position > 0)
		snprintf(text[PEOPLE_ROLE], GRID_CELL, "%" PRId64, position);
	else
		strcpy(text[PEOPLE_ROLE], "holds");
	owner_put(text[PEOPLE_OWNER], person);
	pid_put(text[PEOPLE_PID], person);
	duration_abridge(text[PEOPLE_FOR], GRID_CELL,
		json_int(person, position > 0 ? "waited_ms" : "age_ms", -1));
	duration_abridge(text[PEOPLE_LEFT], GRID_CELL, json_int(person, "remaining_ms", -1));
	number_put(text[PEOPLE_TOKEN], json_int(person, "token", 0));
	mode_put(text[PEOPLE_MODE], person);
	if (slots_append(numbers, sizeof(numbers), person, NULL) > 0)
		text_append(text[PEOPLE_MODE], GRID_CELL, ", slot%s %s",
			slots_taken(person) > 1 ? "s" : "", numbers);
	terms_append(text[PEOPLE_MODE], GRID_CELL, person);
	snprintf(text[PEOPLE_STATUS], GRID_CELL, "%s",
		keeper_first(person) ? "inherited"
			: *status    ? status
				     : "-");
	snprintf(text[PEOPLE_UID], GRID_CELL, "%" PRId64, json_int(person, "uid", -1));
	place_spell(text[PEOPLE_PLACE], person);
	job_command(text[PEOPLE_COMMAND], person);
	snprintf(text[PEOPLE_REASON], GRID_CELL, "%s", json_text(person, "reason"));
}
