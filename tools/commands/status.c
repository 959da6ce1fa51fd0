/* lokt status: who holds, who waits, what is frozen. */
#include "base/commands.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "base/args.h"
#include "client/cluster.h"
#include "base/duration.h"
#include "hosts.h"
#include "base/json.h"
#include "client/keeper.h"
#include "client/mount.h"
#include "client/name.h"
#include "client/place.h"
#include "base/output.h"
#include "explain/refusal.h"
#include "base/table.h"
#include "client/target.h"
#include "explain/ranges.h"

#define COLUMN_SLOT 9
#define COLUMN_PLACE 10

/* Puts a number of milliseconds into a cell; a dash where there is none. */
static void cell_time(struct table *table, size_t column, const cJSON *object, const char *key)
{
	int64_t ms = json_int(object, key, -1);
	char text[DURATION_TEXT];

	duration_spell(text, ms);
	table_cell(table, column, ms < 0 ? "-" : text, ms < 0 ? DIM : NULL);
}

/* Puts a holder's or waiter's process into a cell: the one that has the hold now. A lease has none. */
static void cell_process(struct table *table, size_t column, const cJSON *item, const char *word)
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
	table_cell(table, COLUMN_SLOT, text, NULL);
}

/* The table has this column only while a holder runs in a container or a unit. */
static void cell_place(struct table *table, const cJSON *holder)
{
	char text[PLACE_TEXT];

	if (*place_spell(text, holder))
		table_cell(table, COLUMN_PLACE, text, NULL);
}

static bool places_are_known(const cJSON *status)
{
	struct place place;

	json_each(lock, status, "locks")
		json_each(holder, lock, "holders")
			if (place_find(&place, holder))
				return true;
	return false;
}

static bool slots_are_held(const cJSON *status)
{
	json_each(lock, status, "locks")
		if (json_int(json_object(lock, "holder"), "slots", 1) > 1)
			return true;
	return false;
}

static void cooldown_print(const cJSON *lock)
{
	char text[REFUSAL_TEXT];

	if (!json_object(lock, "cooldown"))
		return;
	cooldown_spell(text, json_object(lock, "cooldown"));
	printf("%s is %s\n", json_text(lock, "name"), text);
}

static const char *state_style(const char *state)
{
	return strcmp(state, "held") == 0 ? YELLOW : strcmp(state, "frozen") == 0 ? CYAN : GREEN;
}

/* One line for a lock; more below it when several hold. */
static void lock_row(struct table *table, const cJSON *lock, bool cluster)
{
	const cJSON *holder = cJSON_GetObjectItemCaseSensitive(lock, "holders"), *freeze;
	const char *state = json_text(lock, "state");
	char name[SPELLING_ROOM + 16];

	snprintf(name, sizeof(name), "%s%s", json_text(lock, "name"),
		json_true(lock, "deleted") ? " (removed)" : "");
	holder = holder ? holder->child : NULL;
	freeze = json_object(lock, "freeze");
	for (bool first = true; first || holder; first = false) {
		table_row(table);
		table_cell(table, 0, first ? name : "", BOLD);
		table_cell(table, 1, first ? state : "", state_style(state));
		table_cell(
			table, 2, holder ? json_text(holder, "owner") : "-", holder ? NULL : DIM);
		if (cluster)
			table_cell(table, 3, host_of(holder) ? host_of(holder) : "-",
				holder ? NULL : DIM);
		cell_process(table, 4, holder, "");
		cell_time(table, 5, holder, "age_ms");
		cell_time(table, 6, holder, "remaining_ms");
		table_number(table, 7, first ? json_count(lock, "waiters") : 0);
		if (first)
			cell_time(table, 8, freeze, "remaining_ms");
		cell_slot(table, holder, json_text(lock, "name"));
		cell_place(table, holder);
		holder = holder ? holder->next : NULL;
	}
}

static void all_print(const cJSON *status)
{
	static const char *const heads[] = {"NAME", "STATE", "OWNER", "HOST", "PID", "HELD FOR",
		"EXPIRES IN", "WAITING", "THAWS IN", "SLOT"};
	bool colour = output_colour(stdout), all = false;
	const bool cluster = json_object(status, "cluster");
	const size_t columns = COLUMN_SLOT + slots_are_held(status);
	struct table table = {0};
	char text[REFUSAL_TEXT];

	table_row(&table);
	for (size_t i = 0; i < columns; i++)
		if (cluster || strcmp(heads[i], "HOST") != 0)
			table_cell(&table, i, heads[i], DIM);
	if (places_are_known(status))
		table_cell(&table, COLUMN_PLACE, "RUNS IN", DIM);
	json_each(item, status, "freezes") {
		const bool whole = json_is(item, "name", "@all");

		if (!whole && !*json_text(item, "reason")) /* the table says it all */
			continue;
		freeze_spell(text, item, false);
		printf("%s is %s\n", whole ? "the whole mount" : json_text(item, "name"), text);
		all |= whole;
	}
	json_each(item, status, "locks") {
		cooldown_print(item);
		lock_row(&table, item, cluster);
	}
	if (table.rows > 1)
		table_print(&table, colour);
	else if (!all)
		puts("nothing is held, waited for or frozen");
	table_finish(&table);
}

/* All that is told of a holder in one cell: how it holds, by which grant, who and where it is. */
static void cell_grant(struct table *table, size_t column, const cJSON *holder)
{
	const int64_t slots = json_int(holder, "slots", 1);
	const size_t take = slots_taken(holder);
	char text[REFUSAL_TEXT], names[REFUSAL_TEXT], keeper[REFUSAL_TEXT],
		numbers[SLOTS_TEXT] = "";

	json_names(names, sizeof(names), holder);
	keeper_spell(keeper, holder);
	snprintf(text, sizeof(text), "%.32s", json_text(holder, "mode"));
	if (holder_call(holder))
		text_append(text, sizeof(text), " %s", holder_call(holder));
	ranges_append(text, sizeof(text), holder);
	if (take > 1)
		snprintf(text, sizeof(text), "%zu of %" PRId64 " slots", take, slots);
	else if (slots > 1)
		snprintf(text, sizeof(text), "one of %" PRId64 " slots", slots);
	if (slots_append(numbers, sizeof(numbers), holder, NULL) > 0)
		text_append(text, sizeof(text), ", slot%s %.128s", take > 1 ? "s" : "", numbers);
	text_append(text, sizeof(text), ", token %" PRId64 ", uid %" PRId64,
		json_int(holder, "token", 0), json_int(holder, "uid", 0));
	if (!host_of(holder))
		text_append(text, sizeof(text), " on %.64s", json_text(holder, "host"));
	text_append(text, sizeof(text), "%s%s%s%s", *names ? ", as " : "", names,
		*keeper ? ", " : "", keeper);
	table_cell(table, column, text, DIM);
}

static void holder_rows(struct table *table, const cJSON *status)
{
	char text[64];

	json_each(holder, status, "holders") {
		int64_t left = json_int(holder, "remaining_ms", -1);
		char age[DURATION_TEXT], expires[DURATION_TEXT];

		duration_spell(age, json_int(holder, "age_ms", 0));
		duration_spell(expires, left);
		table_row(table);
		table_cell(table, 0, "holder", DIM);
		table_cell(table, 1, json_text(holder, "owner"), BOLD);
		cell_process(table, 2, holder, "pid ");
		snprintf(text, sizeof(text), "for %s", age);
		table_cell(table, 3, text, NULL);
		snprintf(text, sizeof(text), "expires in %s", expires);
		table_cell(table, 4, left < 0 ? "does not expire" : text, left < 0 ? DIM : YELLOW);
		cell_grant(table, 5, holder);
	}
}

static void waiter_rows(struct table *table, const cJSON *status)
{
	char text[64], waited[DURATION_TEXT], names[REFUSAL_TEXT];

	json_each(waiter, status, "waiters") {
		table_row(table);
		snprintf(text, sizeof(text), "waiter %" PRId64, json_int(waiter, "position", 0));
		table_cell(table, 0, text, DIM);
		table_cell(table, 1, json_text(waiter, "owner"), NULL);
		cell_process(table, 2, waiter, "pid ");
		duration_spell(waited, json_int(waiter, "waited_ms", 0));
		snprintf(text, sizeof(text), "for %s", waited);
		table_cell(table, 3, text, NULL);
		json_names(names, sizeof(names), waiter);
		if (!*names && !json_is(waiter, "mode", "exclusive"))
			text_append(names, sizeof(names), "%s", json_text(waiter, "mode"));
		terms_append(names, sizeof(names), waiter);
		if (*names)
			table_cell(table, 4, names, DIM);
	}
}

static void one_print(const cJSON *status)
{
	const bool lost = json_is(status, "state", "free") && json_count(status, "lost_locks") > 0;
	const char *name = json_text(status, "name");
	const char *state = lost ? "in use on this host" : json_text(status, "state");
	const cJSON *freeze = json_object(status, "freeze");
	bool colour = output_colour(stdout);
	struct table table = {0};
	char text[REFUSAL_TEXT];

	if (colour)
		printf("\033[" BOLD "m%s\033[0m is \033[%sm%s\033[0m\n", name, state_style(state),
			state);
	else
		printf("%s is %s\n", name, state);
	holder_rows(&table, status);
	waiter_rows(&table, status);
	table_print(&table, colour);
	table_finish(&table);
	lost_print(status, "");
	if (json_object(status, "file") && !json_object(status, "holder") &&
		json_count(status, "lost_locks") == 0)
		printf("the %s exists and is not locked; lokt why says whether it is in use\n",
			json_text(json_object(status, "file"), "type"));
	removed_print(status, "");
	cooldown_print(status);
	if (freeze) {
		freeze_spell(text, freeze, true);
		printf(colour ? "\033[" CYAN "m%s\033[0m\n" : "%s\n", text);
	}
}

static int status_print(const struct target *target)
{
	cJSON *status = *target->name ? target_status(target) : mount_status(&target->mount, NULL);

	if (!status)
		return errno;
	next_runs_note(&target->mount, status, NULL);
	if (*target->name) {
		cluster_warn_mount(&target->mount);
		one_print(status);
	} else {
		cluster_warn(json_object(status, "cluster"));
		all_print(status);
		lost_print(status, "");
	}
	cJSON_Delete(status);
	return 0;
}

int status_main(int argc, char **argv)
{
	const char *where = NULL, *name;
	bool json = false, hosts = false;
	const struct flag flags[] = {
		{FLAG("hosts", FLAG_ON, &hosts, NULL,
			 "list the hosts of a cluster and the members of its etcd"),
			.release = 1},
		{FLAG("json", FLAG_ON, &json, NULL, "print the mount's JSON")},
		FLAG_MOUNT(&where),
	};
	struct args args = {.command = "status",
		.synopsis = "[NAME|PATH|--hosts] [--json]",
		.about = "Shows every lock that is held, waited for, frozen or in a cooldown, or "
			 "the\n"
			 "details of one.\n" TARGET_HELP,
		FLAGS(flags)};
	struct target target = {0};
	int code, err;

	if (!args_parse(&args, argc, argv, &code))
		return code;
	if (args.noperands > 1)
		return args_refuse(&args, "it takes one NAME at most");
	if (args.noperands && hosts)
		return args_refuse(&args, "--hosts takes no NAME");
	if (args.noperands)
		code = target_find(&target, args.operands[0], name_accept, where);
	else
		code = mount_find(&target.mount, where) < 0 ? CODE_ERROR : CODE_OK;
	if (code != CODE_OK)
		return code;
	if (hosts)
		return hosts_show(&target.mount, json);
	name = args.noperands ? target.name : NULL;
	if (json)
		cluster_warn_mount(&target.mount);
	err = json ? mount_status_copy(&target.mount, name) : status_print(&target);
	return err ? refusal_say(&target.mount, DEED_READ, name ? name : "status", err, 0)
		   : output_end(CODE_OK);
}
