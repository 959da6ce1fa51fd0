/* See advice.h. */
#include "advice.h"

#include <inttypes.h>
#include <signal.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "client/freeze.h"
#include "client/cluster.h"
#include "base/json.h"
#include "client/caller.h"
#include "client/declared.h"
#include "base/output.h"
#include "base/processes.h"
#include "client/label.h"
#include "client/place.h"
#include "client/process.h"
#include "obstacle.h"
#include "reasons.h"
#include "base/spelling.h"
#include "victims.h"

void advice_add(struct advice *advice, const char *does, const char *format, ...)
{
	char *plain, *command = NULL, *copy;
	va_list args;
	int len;

	if (advice->count == ADVICE_MAX || !(copy = strdup(does)))
		return;
	va_start(args, format);
	len = vasprintf(&plain, format, args);
	va_end(args);
	if (len >= 0) {
		const bool ours = strncmp(plain, "lokt ", strlen("lokt ")) == 0;

		len = asprintf(&command, "%s%s", ours ? advice_lokt() : "",
			plain + (ours ? strlen("lokt") : 0));
		free(plain);
	}
	if (len < 0) {
		free(copy);
		return;
	}
	advice->lines[advice->count].command = command;
	advice->lines[advice->count++].does = copy;
}

void advice_finish(struct advice *advice)
{
	for (size_t i = 0; i < advice->count; i++) {
		free(advice->lines[i].command);
		free(advice->lines[i].does);
	}
	advice->count = 0;
}

/* What gets the lock at once although it is held: a share of it, or a slot. */
static void share_advise(struct advice *advice, const cJSON *status, const char *name)
{
	const cJSON *holder = json_object(status, "holder");
	int64_t slots = json_int(holder, "slots", 1);

	if (!holder || json_object(status, "freeze") || lock_of(status).ahead > 0)
		return;
	if (json_is(holder, "mode", "shared"))
		advice_add(advice, "shares it with its holders at once",
			"lokt guard %s --shared -- COMMAND", name);
	if (slots > lock_of(status).used)
		advice_add(advice, "takes a free slot at once",
			"lokt guard %s --slots %" PRId64 " -- COMMAND", name, slots);
}

/* Says whom to ask, and for what. */
static void ask_advise(struct advice *advice, const cJSON *whom, const char *what)
{
	snprintf(advice->ask, sizeof(advice->ask), "ask %.64s", who_of(whom).text);
	host_append(advice->ask, sizeof(advice->ask), whom);
	text_append(advice->ask, sizeof(advice->ask), " %s", what);
}

static bool pids_have(const cJSON *pids, int64_t pid)
{
	json_each_in(item, pids)
		if (item->valuedouble == (double)pid)
			return true;
	return false;
}

/* Returns true if the process, or an ancestor, is a guard among the keepers. */
static bool is_guarded(const cJSON *keepers, int64_t pid)
{
	for (; pid > 1; pid = process_parent(pid))
		if (pids_have(keepers, pid) && process_is_guard(pid))
			return true;
	return false;
}

/* Returns a keeper with a child that has no descriptor and no guard, or 0. Python and Node start children so. */
static int64_t parent_find(const cJSON *keepers)
{
	processes_each(process) {
		const int64_t pid = process.pid, parent = process_parent(pid);

		if (parent && pid != getpid() && pids_have(keepers, parent) &&
			!pids_have(keepers, pid) && process_runs(pid) &&
			!is_guarded(keepers, parent))
			return parent;
	}
	return 0;
}

/* Returns "kill PID…" for the keepers, or NULL. It leaves out those that a guard ends. */
static char *kill_spell(const cJSON *keepers)
{
	const size_t room =
		sizeof("kill") + sizeof(" 2147483647") * (size_t)cJSON_GetArraySize(keepers);
	char *command = calloc(1, room);
	bool allowed = true;

	if (!command)
		return NULL;
	json_each_in(keeper, keepers) {
		const pid_t pid = keeper->valueint;

		if (pid == getpid() || !process_runs(pid) ||
			is_guarded(keepers, process_parent(pid)))
			continue;
		allowed = allowed && kill(pid, 0) == 0;
		text_append(command, room, "%s %d", *command ? "" : "kill", (int)pid);
	}
	if (allowed && *command)
		return command;
	free(command);
	return NULL;
}

char *advice_kill(const cJSON *holder, int64_t *parent)
{
	const int orphan = (int)json_int(holder, "kept_by", 0);
	cJSON *keepers = orphan > 0
		? cJSON_CreateIntArray(&orphan, 1)
		: cJSON_Duplicate(cJSON_GetObjectItemCaseSensitive(holder, "keepers"), true);
	char *command = kill_spell(keepers);

	*parent = command ? parent_find(keepers) : 0;
	cJSON_Delete(keepers);
	if (!*parent)
		return command;
	free(command);
	return NULL;
}

/* Offers to end what keeps the lock in the place of its opener, if the caller may do that: the softer way. */
static void kill_advise(struct advice *advice, const cJSON *holder, const char *who)
{
	char name[PROCESS_COMMAND], does[PROCESS_COMMAND + 80];
	int64_t parent;
	char *command = advice_kill(holder, &parent);
	char *rest = NULL;

	if (!command && !parent)
		return;
	const int64_t first = command ? strtoll(command + strlen("kill"), &rest, 10) : parent;

	if (process_is_named(first, PROCESS_WARDEN)) {
		process_command(warden_command(first), name);
		snprintf(does, sizeof(does),
			"%sends the rest of guard's job, such as pid %" PRId64 ": %s", who,
			warden_command(first), name);
	} else {
		process_command(first, name);
		snprintf(does, sizeof(does), "%sends the %s it: %s%s", who,
			rest && *rest ? "processes that keep" : "process that keeps", name,
			rest && *rest ? " and others" : "");
	}
	if (command)
		advice_add(advice, does, "%s", command);
	else
		snprintf(advice->warning, sizeof(advice->warning),
			"end the children of pid %" PRId64 " (%s) first; if you kill only that "
			"process, they continue without the lock",
			parent, name);
	free(command);
}

/* Offers to stop the holder's container, pod or service. Unlike a break, that leaves nothing of its job running. */
static void stop_advise(struct advice *advice, const cJSON *holder, const struct caller *caller)
{
	char does[PLACE_NAME + 80];
	struct place place;

	if (!place_find(&place, holder) || !*place.stop)
		return;
	const bool own = place.user == caller->uid;

	if (place.user >= 0 && !own) /* it takes a login of that user */
		return;
	snprintf(does, sizeof(does), "%sstops the holder's %s, and all in it",
		own ? "" : "for an admin: ", place.kind);
	advice_add(advice, does, "%s", place.stop);
}

/* Offers a break, and names the processes that it kills. In a pool it offers that of the first holder's label. */
static void force_advise(struct advice *advice, const cJSON *status, const char *does)
{
	const char *name = json_text(status, "name");
	const char *label = json_text(json_object(status, "holder"), "owner");
	const bool selects = json_count(status, "holders") > 1 && label_is_valid(label);
	char list[VICTIMS_TEXT], text[VICTIMS_TEXT + 200];
	struct family victims = {0};
	int count = 0;

	json_each(holder, status, "holders") {
		if (selects && !json_is(holder, "owner", label))
			continue;
		victims_add(&victims, holder, name);
		count++;
	}
	snprintf(text, sizeof(text), "%s", does);
	if (count > 1)
		text_append(text, sizeof(text), "; that breaks %d holds", count);
	if (victims_spell(list, &victims))
		text_append(text, sizeof(text), "; guard then kills %s", list);
	advice_add(advice, text, "lokt unlock %s --force%s%s", name, selects ? " --owner " : "",
		selects ? label : "");
}

/* Offers to release the caller's lease, and names the processes that this kills. */
static void unlock_advise(struct advice *advice, const cJSON *lease, const char *name)
{
	char list[VICTIMS_TEXT], text[VICTIMS_TEXT + 80] = "releases your lease";

	if (victims_name(list, lease, name))
		text_append(text, sizeof(text), "; guard then kills %s", list);
	advice_add(advice, text, "lokt unlock %s", name);
}

static void release_advise(
	struct advice *advice, const cJSON *status, const char *name, const struct caller *caller)
{
	const cJSON *holder = json_object(status, "holder");

	if (!holder)
		return;
	if (caller_lease(caller, status)) {
		unlock_advise(advice, caller_lease(caller, status), name);
		return;
	}
	stop_advise(advice, holder, caller);
	if (caller_runs(caller, holder) && json_count(status, "holders") == 1) {
		kill_advise(advice, holder, "");
		force_advise(
			advice, status, "force-releases your own hold, if its process is stuck");
		return;
	}
	ask_advise(advice, holder, "to release it");
	if (!caller->admin)
		return;
	kill_advise(advice, holder, "for an admin: ");
	force_advise(advice, status, "for an admin: force-releases it, if the holder is stuck");
}

/* The owner of a declaration may lift the freezes that reach no further than it does. */
static const char *thaw_effect(
	const cJSON *status, const cJSON *freeze, const struct caller *caller)
{
	const cJSON *declared = json_object(status, "declared");

	if (caller_is_user(caller, freeze))
		return "lifts your freeze";
	if (caller->admin)
		return "for an admin: lifts another user's freeze";
	if (declared && caller_is_user(caller, declared) &&
		(json_true(freeze, "spares") || json_is(freeze, "name", json_text(status, "name"))))
		return "for the declaration's owner: lifts another user's freeze";
	return NULL;
}

/* `word` stands for a freeze on a path. */
static void thaw_advise(
	struct advice *advice, const cJSON *status, const char *word, const struct caller *caller)
{
	const cJSON *foreign = NULL;

	freezes_each(freeze, status) {
		const char *does = thaw_effect(status, freeze, caller);
		const bool path = spelling_is_path(json_text(freeze, "name"));

		if (!caller_is_user(caller, freeze))
			foreign = freeze_later(foreign, freeze);
		if (does)
			advice_add(advice, does, "lokt unfreeze %s",
				path ? word : freeze_operands(freeze));
	}
	if (foreign)
		ask_advise(advice, foreign, "to lift the freeze");
}

/* For a lock that nobody holds: the same command would break a hold too. */
static void cooldown_advise(
	struct advice *advice, const cJSON *status, const char *name, const struct caller *caller)
{
	const cJSON *cooldown = json_object(status, "cooldown");

	if (!cooldown)
		return;
	if (caller_is_user(caller, cooldown))
		advice_add(advice, "clears the cooldown", "lokt unlock %s --force", name);
	else if (caller->admin)
		advice_add(advice, "for an admin: clears another user's cooldown",
			"lokt unlock %s --force", name);
	else
		ask_advise(advice, cooldown, "to clear the cooldown");
}

static void lost_advise(struct advice *advice, const cJSON *status)
{
	if (json_count(status, "lost_locks") > 0)
		snprintf(advice->warning, sizeof(advice->warning),
			"end the job that lost its lock if it is stuck; other hosts do not wait "
			"for it");
}

static void take_advise(struct advice *advice, const cJSON *status, const char *name)
{
	const cJSON *holder = json_object(status, "holder");
	const int64_t slots = json_int(holder, "slots", 1);
	char same[32] = "";

	if (slots > 1)
		snprintf(same, sizeof(same), " --slots %" PRId64, slots);
	share_advise(advice, status, name);
	if (json_object(status, "freeze"))
		advice_add(advice, "waits for the thaw and its turn; --timeout DUR limits the wait",
			"lokt guard %s%s --wait -- COMMAND", name, same);
	else if (holder || lock_of(status).ahead > 0 || json_count(status, "lost_locks") > 0)
		advice_add(advice, "waits for its turn; --timeout DUR limits the wait",
			"lokt guard %s%s -- COMMAND", name, same);
	else
		advice_add(
			advice, "takes it and runs the command", "lokt guard %s -- COMMAND", name);
}

void advice_find(struct advice *advice, const cJSON *status, const struct caller *caller)
{
	const char *name = json_text(status, "name");
	const cJSON *declared = json_object(status, "declared");
	const bool held = json_object(status, "holder"),
		   stranger = !declared_admits(declared, caller);

	*advice = (struct advice){0};
	lost_advise(advice, status);
	if (!stranger)
		take_advise(advice, status, name);
	if (!held)
		cooldown_advise(advice, status, name, caller);
	if (held || json_object(status, "freeze")) {
		advice_add(advice, "follows its events", "lokt audit --tail --name %s", name);
		release_advise(advice, status, name, caller);
		thaw_advise(advice, status, name, caller);
	}
	if (stranger)
		snprintf(advice->ask, sizeof(advice->ask),
			"you may not take it; ask%s or an admin for the right",
			declared_owner_clause(declared).text + strlen(","));
}

/* Offers to remove a stale file. rmdir(1) fails if a folder has got other files meanwhile. */
static void remove_advise(struct advice *advice, const struct reasons *reasons, const char *word)
{
	const cJSON *file = json_object(reasons->status, "file");
	const char *does = "removes the stale lock";
	char inner[WORD_QUOTED];

	word_quote(inner, reasons->lockfile.clues.inner);
	if (!caller_is_user(&reasons->caller, file) && !reasons->caller.admin)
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
	const bool queued = json_object(status, "freeze") || json_count(status, "waiters") > 0 ||
		json_count(status, "lost_locks") > 0;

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

static void break_advise(
	struct advice *advice, const cJSON *holder, const char *word, const struct caller *caller)
{
	stop_advise(advice, holder, caller);
	if (!caller_is_user(caller, holder))
		ask_advise(advice, holder, "to release it");
	if (caller_is_user(caller, holder) || caller->admin)
		kill_advise(advice, holder, caller_is_user(caller, holder) ? "" : "for an admin: ");
	if (caller_is_user(caller, holder) || caller->admin)
		advice_add(advice,
			caller_is_user(caller, holder)
				? "force-releases it, if the holder is stuck"
				: "for an admin: force-releases it, if the holder is stuck",
			"lokt unlock %s --force", word);
}

void advice_find_file(struct advice *advice, const struct reasons *reasons, const char *path)
{
	const cJSON *status = reasons->status, *holder = json_object(status, "holder");
	const cJSON *removed = cJSON_GetObjectItemCaseSensitive(status, "removed");
	const cJSON *former = json_object(cJSON_GetArrayItem(removed, 0), "holder");
	const bool lost = json_count(status, "lost_locks") > 0;
	char word[WORD_QUOTED];

	*advice = (struct advice){0};
	word_quote(word, path);
	lost_advise(advice, status);
	if (reasons->lockfile.use == USE_STALE)
		remove_advise(advice, reasons, word);
	else if (lockfile_blocks(&reasons->lockfile) && !lost)
		snprintf(advice->ask, sizeof(advice->ask),
			"leave it in place while its program may be running");
	else if (!former) /* a new lock would not wait for that holder */
		flock_advise(advice, status, word);
	advice_add(advice, "follows its events", "lokt audit --tail --name %s", word);
	if (holder || former)
		break_advise(advice, holder ? holder : former, word, &reasons->caller);
	thaw_advise(advice, status, word, &reasons->caller);
}
