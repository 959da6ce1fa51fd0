/* See advice.h. */
#include "advice.h"

#include <inttypes.h>
#include <signal.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>
#include <unistd.h>

#include "cluster.h"
#include "json.h"
#include "keeper.h"
#include "lease.h"
#include "output.h"
#include "process.h"
#include "reasons.h"

/* Adds a line: `does` as it is, the command from the format. */
static void advice_add(struct advice *advice, const char *does, const char *format, ...)
	__attribute__((format(printf, 3, 4)));

static void advice_add(struct advice *advice, const char *does, const char *format, ...)
{
	va_list args;

	if (advice->count == ADVICE_MAX)
		return;
	va_start(args, format);
	vsnprintf(advice->lines[advice->count].command, sizeof(advice->lines[0].command), format,
		args);
	va_end(args);
	snprintf(advice->lines[advice->count].does, sizeof(advice->lines[0].does), "%s", does);
	advice->count++;
}

static bool is_caller(const cJSON *object)
{
	return json_int(object, "uid", -1) == (int64_t)getuid();
}

/* What gets the lock at once although it is held: a share of it, or a slot. */
static void share_advise(struct advice *advice, const cJSON *status, const char *name)
{
	const cJSON *holder = json_object(status, "holder");
	int64_t slots = json_int(holder, "slots", 1);

	if (!holder || json_object(status, "freeze") || json_count(status, "waiters") > 0)
		return;
	if (json_is(holder, "mode", "shared"))
		advice_add(advice, "shares it with its holders at once",
			"lokt guard %s --shared -- COMMAND", name);
	if (slots > json_count(status, "holders"))
		advice_add(advice, "takes a free slot at once",
			"lokt guard %s --slots %" PRId64 " -- COMMAND", name, slots);
}

/* Says whom to ask, and for what. */
static void ask_advise(struct advice *advice, const cJSON *whom, const char *what)
{
	snprintf(advice->ask, sizeof(advice->ask), "ask %.64s", json_text(whom, "owner"));
	host_append(advice->ask, sizeof(advice->ask), whom);
	text_append(advice->ask, sizeof(advice->ask), " %s", what);
}

/* Offers to end what keeps the lock in the place of its opener, if the caller may do that: the softer way. */
static void kill_advise(struct advice *advice, const cJSON *holder, const char *who)
{
	const cJSON *keeper, *keepers = cJSON_GetObjectItemCaseSensitive(holder, "keepers");
	int64_t first = keeper_first(holder);
	char pids[160] = "", command[PROCESS_COMMAND], does[sizeof(advice->lines[0].does)];

	cJSON_ArrayForEach(keeper, keepers)
	{
		text_append(pids, sizeof(pids), " %.0f", keeper->valuedouble);
	}
	if (!first && (first = json_int(holder, "kept_by", 0)) > 0) /* of an orphan */
		text_append(pids, sizeof(pids), " %" PRId64, first);
	if (first <= 0 || kill((pid_t)first, 0) != 0)
		return;
	process_command(first, command);
	snprintf(does, sizeof(does), "%sends the process that keeps it: %s", who, command);
	advice_add(advice, does, "kill%s", pids);
}

static void release_advise(
	struct advice *advice, const cJSON *status, const char *name, const char *label, bool owner)
{
	const cJSON *holder = json_object(status, "holder");

	if (!holder)
		return;
	if (lease_mine(holder, label)) {
		advice_add(advice, "releases your lease", "lokt unlock %s", name);
		return;
	}
	if (holder_mine(holder, label) && json_count(status, "holders") == 1) {
		kill_advise(advice, holder, "");
		advice_add(advice, "force-releases your own hold, if its process is stuck",
			"lokt unlock %s --force", name);
		return;
	}
	ask_advise(advice, holder, "to release it");
	if (!owner)
		return;
	kill_advise(advice, holder, "for an admin: ");
	advice_add(advice, "for an admin: force-releases it, if the holder is stuck",
		"lokt unlock %s --force", name);
}

static void thaw_advise(struct advice *advice, const cJSON *status, const char *name, bool owner)
{
	const cJSON *freeze = json_object(status, "freeze");

	if (!freeze)
		return;
	if (!is_caller(freeze))
		ask_advise(advice, freeze, "to lift the freeze");
	if (is_caller(freeze) || owner)
		advice_add(advice,
			is_caller(freeze) ? "lifts your freeze"
					  : "for an admin: lifts another user's freeze",
			"lokt unfreeze %s", json_is(freeze, "name", "@all") ? "@all" : name);
}

void advice_find(struct advice *advice, const cJSON *status, const char *label, bool owner)
{
	const char *name = json_text(status, "name");
	bool frozen = json_object(status, "freeze"), held = json_object(status, "holder");
	int64_t slots = json_int(json_object(status, "holder"), "slots", 1);
	char same[32] = "";

	*advice = (struct advice){0};
	if (slots > 1)
		snprintf(same, sizeof(same), " --slots %" PRId64, slots);
	share_advise(advice, status, name);
	if (frozen)
		advice_add(advice, "waits for the thaw and its turn; --timeout DUR limits the wait",
			"lokt guard %s%s --wait -- COMMAND", name, same);
	else if (held || json_count(status, "waiters") > 0)
		advice_add(advice, "waits for its turn; --timeout DUR limits the wait",
			"lokt guard %s%s -- COMMAND", name, same);
	else
		advice_add(
			advice, "takes it and runs the command", "lokt guard %s -- COMMAND", name);
	if (!held && !frozen)
		return;
	advice_add(advice, "follows its events", "lokt audit --tail --name %s", name);
	release_advise(advice, status, name, label, owner);
	thaw_advise(advice, status, name, owner);
}

/* Offers to remove a stale file. rmdir(1) fails if a folder has got other files meanwhile. */
static void remove_advise(struct advice *advice, const struct reasons *reasons, const char *word)
{
	const cJSON *file = json_object(reasons->status, "file");
	const char *does = "removes the stale lock";
	char inner[SPELLING_WORD];

	spelling_quote(inner, reasons->lockfile.clues.inner);
	if (!is_caller(file) && !reasons->owner)
		snprintf(
			advice->ask, sizeof(advice->ask), "ask its owner or an admin to remove it");
	else if (*inner)
		advice_add(advice, does, "rm %s/%s && rmdir %s", word, inner, word);
	else
		advice_add(advice, does, "%s %s", json_is(file, "type", "folder") ? "rmdir" : "rm",
			word);
}

static void flock_advise(struct advice *advice, const cJSON *status, const char *word)
{
	const cJSON *holder = json_object(status, "holder"), *file = json_object(status, "file");
	const bool queued = json_object(status, "freeze") || json_count(status, "waiters") > 0;

	if (file && !json_is(file, "type", "file"))
		return;
	if (json_is(holder, "mode", "shared") && !queued)
		advice_add(
			advice, "shares it with its holders at once", "flock -s %s COMMAND", word);
	advice_add(advice,
		holder || queued ? "waits for its turn; -w SECONDS limits the wait"
				 : "locks it and runs the command",
		"flock %s COMMAND", word);
}

static void break_advise(struct advice *advice, const cJSON *holder, const char *word, bool owner)
{
	if (!is_caller(holder))
		ask_advise(advice, holder, "to release it");
	if (is_caller(holder) || owner)
		kill_advise(advice, holder, is_caller(holder) ? "" : "for an admin: ");
	if (is_caller(holder) || owner)
		advice_add(advice,
			is_caller(holder)
				? "force-releases it, if the holder is stuck"
				: "for an admin: force-releases it, if the holder is stuck",
			"lokt unlock %s --force", word);
}

void advice_find_file(struct advice *advice, const struct reasons *reasons, const char *path)
{
	const cJSON *status = reasons->status, *holder = json_object(status, "holder");
	const cJSON *removed = cJSON_GetObjectItemCaseSensitive(status, "removed");
	const cJSON *former = json_object(cJSON_GetArrayItem(removed, 0), "holder");
	char word[SPELLING_WORD];

	*advice = (struct advice){0};
	spelling_quote(word, path);
	if (reasons->lockfile.use == USE_STALE)
		remove_advise(advice, reasons, word);
	else if (lockfile_blocks(&reasons->lockfile))
		snprintf(advice->ask, sizeof(advice->ask),
			"leave it in place while its program may be running");
	else if (!former) /* a new lock would not wait for that holder */
		flock_advise(advice, status, word);
	advice_add(advice, "follows its events", "lokt audit --tail --name %s", word);
	if (holder || former)
		break_advise(advice, holder ? holder : former, word, reasons->owner);
	thaw_advise(advice, status, word, reasons->owner);
}
