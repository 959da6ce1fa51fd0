/* lokt exists, lokt wait: whether anybody holds a lock, and waiting until nobody does. */
#include "base/commands.h"

#include <errno.h>
#include <poll.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/args.h"
#include "client/cluster.h"
#include "client/freeze.h"
#include "base/duration.h"
#include "base/json.h"
#include "client/mount/mount.h"
#include "client/mount/name.h"
#include "base/output.h"
#include "client/view/view.h"
#include "explain/refusal.h"
#include "explain/why/reasons.h"
#include "client/mount/target.h"
#include "client/vacancy.h"
#include "core/base/duration.h"
#include "core/base/err.h"
#include "core/base/text.h"
#include "core/base/word.h"

#define PAUSE_MAX_MS 500 /* between two looks of lokt wait */

/* Finds out whether any lock that a prefix or `@all` covers has a holder. Returns CODE_OK, or the exit code after a message. */
static int wide_ask(const struct target *target, bool *held)
{
	struct mount_view *all = mount_status(&target->mount);

	if (!all)
		return refusal_say(&target->mount, DEED_READ, target->name, errno, 0);
	*held = false;
	view_each(lock, all, locks)
		*held |= lock->holders && freeze_covers(target->name, lock->name);
	view_free(all);
	return CODE_OK;
}

/* Finds out whether the lock has a holder. Returns CODE_OK, or the exit code after a message. A PID file or a mkdir
 * lock in use is an error for `command`, since it has no holder but is not free either. */
static int held_ask(const struct target *target, const char *command, bool *held)
{
	struct lock_view *status;

	if (cluster_confirm(&target->mount, target->name) == CURRENT_UNKNOWN)
		return CODE_ERROR;
	if (freeze_is_wide(target->name))
		return wide_ask(target, held);
	status = lock_status(&target->mount, target->name);
	if (!status)
		return refusal_say(&target->mount, DEED_READ, target->name, errno, 0);
	*held = status->holders;
	const bool unlocked_file = !*held && status->file.exists;

	view_free(status);
	return unlocked_file && reasons_warn_lockfile(target, command) ? CODE_ERROR : CODE_OK;
}

int exists_main(int argc, char **argv)
{
	const char *where = NULL;
	bool json = false, held = false;
	const struct flag flags[] = {
		{FLAG("json", FLAG_ON, &json, NULL, "print the answer as JSON")},
		FLAG_MOUNT(&where),
	};
	struct args args = {.command = "exists",
		.synopsis = "NAME|PATH [--json]",
		EXAMPLE("test in a script whether a lock is held.",
			"if lokt exists deploy; then echo 'a deploy is running'; fi"),
		.about =
			"Exits with 0 if the lock is held, with 3 if it is not, with 1 if that is\n"
			"unknown. Prints nothing but errors.\n" TARGET_HELP,
		FLAGS(flags)};
	struct target target;
	int code;

	if (!args_parse(&args, argc, argv, &code))
		return code;
	code = target_settle(&target, &args, name_accept, where);
	if (code != CODE_OK)
		return code;
	vacancies_await(&target.mount, target.name);
	code = held_ask(&target, "exists", &held);
	if (code != CODE_OK)
		return code;
	if (json) {
		struct text text = {0};

		text_put(&text, "{");
		text_key_string(&text, "name", target.name);
		text_key(&text, "exists");
		text_put(&text, held ? "true" : "false");
		json_object_print(&text);
	}
	return output_end(held ? CODE_OK : CODE_NOT_FOUND);
}

/* Looks at each target in turn, and stores the first that is held, or else NULL. Returns as held_ask() does. */
static int held_find(const struct target *targets, int count, const struct target **busy)
{
	bool held = false;
	int code = CODE_OK;

	for (int i = 0; i < count && code == CODE_OK && !held; i++) {
		code = held_ask(&targets[i], "wait", &held);
		*busy = held ? &targets[i] : nullptr;
	}
	return code;
}

static int timeout_say(const struct target *busy)
{
	char word[WORD_QUOTED];

	if (freeze_is_wide(busy->name))
		say("a lock of %s is still held after the timeout; to see which:\t%s status",
			busy->name, advice_lokt());
	else
		say("%s is still held after the timeout; to see why:\t%s why %s", busy->name,
			advice_lokt(), word_quote(word, busy->name));
	return CODE_HELD;
}

/* Polls the status, since a request for the lock would be logged as a run. Returns the exit code. */
static int free_await(const struct target *targets, int count, int64_t timeout_ms)
{
	const int64_t start_ms = monotonic_ms();
	const struct target *busy = nullptr;
	int code;

	for (const struct target *each = targets; each < targets + count; each++)
		vacancies_await(&each->mount, freeze_is_wide(each->name) ? nullptr : each->name);
	while ((code = held_find(targets, count, &busy)) == CODE_OK && busy) {
		const int64_t waited_ms = monotonic_ms() - start_ms;

		if (timeout_ms != DURATION_NONE && waited_ms >= timeout_ms)
			return timeout_say(busy);
		poll(NULL, 0, (int)MIN(10 + waited_ms / 10, PAUSE_MAX_MS));
	}
	return code;
}

/* Returns true if the target is `all`, and the mount knows no such lock. It refuses a freeze of that name in the same case. */
static bool all_misleads(const struct target *target)
{
	if (strcmp(target->name, "all") != 0)
		return false;
	struct lock_view *lock = lock_status(&target->mount, target->name);
	const bool unknown = lock && !lock->holders && !lock->waiters && !lock->cooldown &&
		!lock->recorded && (!lock->declared || strcmp(lock->declared->name, "*") == 0);

	view_free(lock);
	return unknown;
}

/* Fills in the target of the operand `i` of lokt wait. Returns CODE_OK, or the exit code after a message. */
static int operand_settle(struct target *target, const struct args *args, int i, const char *where)
{
	const char *text = args->operands[i];
	uint64_t ms;

	if (i > 0 && duration_parse(text, strlen(text), &ms) == OK)
		return args_refuse(
			args, "'%s' is a duration; for a time limit, write -w %s", text, text);
	const int code = target_find(target, text, name_accept_wide, where);

	if (code != CODE_OK || !all_misleads(target))
		return code;
	return args_refuse(args,
		"all is the name of one lock; if you mean that lock, declare it first; "
		"to wait for every lock, write " FREEZE_ALL " instead");
}

int wait_main(int argc, char **argv)
{
	const char *where = NULL;
	int64_t timeout_ms = DURATION_NONE;
	const struct flag flags[] = {
		{FLAG("timeout", FLAG_LIMIT, &timeout_ms, "DUR", "exit with 2 after DUR"),
			.letter = 'w'},
		FLAG_MOUNT(&where),
	};
	struct args args = {.command = "wait",
		.synopsis = "NAME|'PREFIX*'|PATH… [-w DUR]",
		EXAMPLE("wait up to ten minutes for a backup to finish.",
			"lokt wait backup --timeout 10m"),
		.about =
			"Returns when nobody holds any of the locks, without taking them.\n"
			"'prod-*' stands for all names that start with prod-, and @all for every lock.\n" TARGET_HELP,
		FLAGS(flags)};
	int code;

	if (!args_parse(&args, argc, argv, &code))
		return code;
	if (args.noperands == 0)
		return args_refuse(&args, "it takes a NAME or PATH");
	struct target *targets = calloc((size_t)args.noperands, sizeof(*targets));

	if (!targets) {
		say("out of memory");
		return CODE_ERROR;
	}
	code = CODE_OK;
	for (int i = 0; i < args.noperands && code == CODE_OK; i++)
		code = operand_settle(&targets[i], &args, i, where);
	if (code == CODE_OK)
		code = free_await(targets, args.noperands, timeout_ms);
	free(targets);
	return code;
}
