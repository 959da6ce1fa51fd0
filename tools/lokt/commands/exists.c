/* lokt exists, lokt wait: whether anybody holds a lock, and waiting until nobody does. */
#include "base/commands.h"

#include <errno.h>
#include <poll.h>
#include <stdbool.h>
#include <stdio.h>
#include <sys/param.h>

#include "base/args.h"
#include "client/cluster.h"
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
#include "core/base/text.h"
#include "core/base/word.h"

#define PAUSE_MAX_MS 500 /* between two looks of lokt wait */

/* Finds out whether the lock has a holder. Returns CODE_OK, or the exit code after a message. A PID file or a mkdir
 * lock in use is an error for `command`, since it has no holder but is not free either. */
static int held_ask(const struct target *target, const char *command, bool *held)
{
	struct lock_view *status;

	if (cluster_confirm(&target->mount, target->name) == CURRENT_UNKNOWN)
		return CODE_ERROR;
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

/* Polls the status, since a request for the lock would be logged as a run. Returns the exit code. */
static int free_await(const struct target *target, int64_t timeout_ms)
{
	const int64_t start_ms = monotonic_ms();
	char word[WORD_QUOTED];
	bool held = false;
	int code;

	vacancies_await(&target->mount, target->name);
	while ((code = held_ask(target, "wait", &held)) == CODE_OK && held) {
		const int64_t waited_ms = monotonic_ms() - start_ms;

		if (timeout_ms != DURATION_NONE && waited_ms >= timeout_ms) {
			say("%s is still held after the timeout; to see why:\t%s why %s",
				target->name, advice_lokt(), word_quote(word, target->name));
			return CODE_HELD;
		}
		poll(NULL, 0, (int)MIN(10 + waited_ms / 10, PAUSE_MAX_MS));
	}
	return code;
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
		.synopsis = "NAME|PATH [-w DUR]",
		EXAMPLE("wait up to ten minutes for a backup to finish.",
			"lokt wait backup --timeout 10m"),
		.about = "Returns when nobody holds the lock, without taking it.\n" TARGET_HELP,
		FLAGS(flags)};
	struct target target;
	int code;

	if (!args_parse(&args, argc, argv, &code))
		return code;
	code = target_settle(&target, &args, name_accept, where);
	return code == CODE_OK ? free_await(&target, timeout_ms) : code;
}
