/* lokt status: who holds, who waits, what is frozen. */
#include "base/commands.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "base/args.h"
#include "client/freeze.h"
#include "client/cluster.h"
#include "base/duration.h"
#include "hosts.h"
#include "base/json.h"
#include "client/job_command.h"
#include "client/mount.h"
#include "client/name.h"
#include "base/output.h"
#include "base/prose.h"
#include "explain/refusal.h"
#include "base/table.h"
#include "client/target.h"
#include "explain/declaration.h"
#include "explain/near.h"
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

static void cell_command(struct table *table, const cJSON *person)
{
	char command[PROCESS_COMMAND], text[PROCESS_COMMAND + 16];

	if (output_width() == 0 || !*job_command(command, person))
		return;
	snprintf(text, sizeof(text), "runs %s", command);
	table_cell(table, PERSON_COMMAND, text, NULL);
}

static void cell_reason(struct table *table, const cJSON *holder)
{
	char text[REFUSAL_TEXT] = "";

	holder_reason_append(text, sizeof(text), "", holder);
	if (*text)
		table_cell(table, PERSON_REASON, text, NULL);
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
		table_cell(table, PERSON_ROLE, "holder", DIM);
		table_cell(table, PERSON_OWNER, json_text(holder, "owner"), BOLD);
		status_cell_process(table, PERSON_PROCESS, holder, "pid ");
		snprintf(text, sizeof(text), "for %s", age);
		table_cell(table, PERSON_AGE, text, NULL);
		snprintf(text, sizeof(text), "expires in %s", expires);
		table_cell(table, PERSON_TERMS, left < 0 ? "does not expire" : text,
			left < 0 ? DIM : YELLOW);
		cell_grant(table, PERSON_GRANT, holder);
		cell_command(table, holder);
		cell_reason(table, holder);
	}
}

static void waiter_rows(struct table *table, const cJSON *status)
{
	char text[64], waited[DURATION_TEXT], names[REFUSAL_TEXT];

	json_each(waiter, status, "waiters") {
		table_row(table);
		snprintf(text, sizeof(text), "waiter %" PRId64, json_int(waiter, "position", 0));
		table_cell(table, PERSON_ROLE, text, DIM);
		table_cell(table, PERSON_OWNER, json_text(waiter, "owner"), NULL);
		status_cell_process(table, PERSON_PROCESS, waiter, "pid ");
		duration_spell(waited, json_int(waiter, "waited_ms", 0));
		snprintf(text, sizeof(text), "for %s", waited);
		table_cell(table, PERSON_AGE, text, NULL);
		json_names(names, sizeof(names), waiter);
		if (!*names && !json_is(waiter, "mode", "exclusive"))
			text_append(names, sizeof(names), "%s", json_text(waiter, "mode"));
		terms_append(names, sizeof(names), waiter);
		if (*names)
			table_cell(table, PERSON_TERMS, names, DIM);
	}
}

static void one_print(const cJSON *status)
{
	const bool lost = json_is(status, "state", "free") && json_count(status, "lost_locks") > 0;
	const char *name = json_text(status, "name");
	const char *state = lost ? "in use on this host" : json_text(status, "state");
	bool colour = output_colour(stdout);
	struct table table;
	char text[REFUSAL_TEXT];

	table_init(&table, person_columns, PERSON_COLUMNS);
	if (colour)
		printf("\033[" BOLD "m%s\033[0m is \033[%sm%s\033[0m\n", name, status_style(state),
			state);
	else
		printf("%s is %s\n", name, state);
	declaration_print(status, "");
	holder_rows(&table, status);
	waiter_rows(&table, status);
	table_print(&table, colour);
	table_finish(&table);
	lost_print(status, "");
	if (json_object(status, "file") && !json_object(status, "holder") &&
		json_count(status, "lost_locks") == 0)
		prose("the %s exists and is not locked; lokt why says whether it is in use\n",
			json_text(json_object(status, "file"), "type"));
	removed_print(status, "");
	status_cooldown_print(status);
	freezes_each(freeze, status) {
		freeze_spell(text, freeze, true);
		fputs(colour ? "\033[" CYAN "m" : "", stdout);
		prose("%s\n", text);
		fputs(colour ? "\033[0m" : "", stdout);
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
		declaration_note(&target->mount, status);
		one_print(status);
	} else {
		cluster_warn(json_object(status, "cluster"));
		status_table_print(status);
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
	if (name && !err)
		near_say(&target.mount, name);
	return err ? refusal_say(&target.mount, DEED_READ, name ? name : "status", err, 0)
		   : output_end(CODE_OK);
}
