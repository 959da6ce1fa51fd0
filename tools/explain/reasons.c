/* See reasons.h. */
#include "reasons.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "awaited.h"
#include "client/freeze.h"
#include "client/cluster.h"
#include "declaration.h"
#include "base/duration.h"
#include "event.h"
#include "client/history.h"
#include "base/json.h"
#include "client/keeper.h"
#include "client/label.h"
#include "base/moment.h"
#include "client/mount.h"
#include "base/output.h"
#include "base/prose.h"
#include "client/place.h"
#include "client/process.h"
#include "refusal.h"
#include "client/target.h"
#include "base/user.h"
#include "ranges.h"
#include "victims.h"

#define SHOWN 5 /* holders, and waiters, before "and N more" */

/* Notes whether the file that has the path now was ever locked. */
static void past_note(struct reasons *reasons, const cJSON *event)
{
	if (json_is(event, "event", "create") || json_is(event, "event", "link") ||
		event_has_path(event, "to", reasons->name)) {
		reasons->past = PAST_NEVER_LOCKED;
		reasons->node = json_int(event, "node", 0);
	} else if (json_is(event, "event", "acquire") || event_ends(json_text(event, "event"))) {
		reasons->past = PAST_LOCKED;
	}
}

/* Sets the file's "written_on" if a host other than its creator's has changed it. */
static void writer_note(struct reasons *reasons, const cJSON *event)
{
	cJSON *file = cJSON_GetObjectItemCaseSensitive(reasons->status, "file");
	const bool foreign = host_of(file) && host_of(event) &&
		!json_is(file, "host", json_text(event, "host")) &&
		(json_is(event, "event", "write") || json_is(event, "event", "change") ||
			json_is(event, "event", "rename") || json_is(event, "event", "link"));

	if (foreign || json_is(event, "event", "create"))
		cJSON_DeleteItemFromObjectCaseSensitive(file, "written_on");
	if (foreign)
		cJSON_AddStringToObject(file, "written_on", host_of(event));
}

/* The file may have been locked under another name, before a rename or through a hard link. */
static enum past past_find(const struct reasons *reasons, const struct mount *mount)
{
	cJSON *grant = reasons->past == PAST_NEVER_LOCKED
		? history_last(mount, "acquire", NULL, "file", reasons->node)
		: NULL;
	const enum past past = grant ? PAST_LOCKED : reasons->past;

	cJSON_Delete(grant);
	return past;
}

/* Keeps the denials and the end of the last hold; history_each(). */
static bool history_see(cJSON *event, void *data)
{
	struct reasons *reasons = data;
	const char *kind = json_text(event, "event");
	cJSON **place = NULL;

	if (!event_concerns(event, reasons->name))
		return false;
	past_note(reasons, event);
	writer_note(reasons, event);
	if (strcmp(kind, "deny") == 0) {
		cJSON_Delete(reasons->denials[0]);
		memmove(reasons->denials, reasons->denials + 1,
			sizeof(reasons->denials) - sizeof(reasons->denials[0]));
		place = &reasons->denials[DENIALS - 1];
	} else if (event_ends(kind)) {
		cJSON_Delete(reasons->end);
		place = &reasons->end;
	}
	if (place)
		*place = event;
	return place != NULL;
}

static void command_add(cJSON *holder)
{
	const int64_t keeper = keeper_first(holder);
	char name[PROCESS_NAME], command[PROCESS_COMMAND];

	if (keeper) {
		process_command(keeper, command);
		cJSON_AddStringToObject(holder, "command", command);
	} else if (cJSON_IsObject(holder) && process_name(holder, name)) {
		cJSON_AddStringToObject(holder, "command", name);
	}
	place_note(holder);
}

/* Replaces "lokt, running lokt" if that inner lokt waits. */
static void wait_note(struct reasons *reasons, const struct mount *mount, cJSON *holder)
{
	char command[NAME_MAX_LEN + 32];

	if (!awaited_find(reasons->awaited, mount, holder))
		return;
	snprintf(command, sizeof(command), "lokt, waiting for %s%s", reasons->awaited,
		process_state(keeper_local(holder)) == 'T' ? ", stopped" : "");
	cJSON_DeleteItemFromObjectCaseSensitive(holder, "command");
	cJSON_AddStringToObject(holder, "command", command);
}

/* Sets a lease's "job" to the processes that run under it by guard --under-lease. */
static void job_note(cJSON *holder, const char *name)
{
	char list[2 * VICTIMS_TEXT + 2];
	struct lease_job job;

	if (!json_is(holder, "kind", "lease") || holder_has_grace(holder))
		return;
	lease_job_find(&job, holder, name);
	snprintf(list, sizeof(list), "%s%s%s", job.killed, *job.killed && *job.warned ? ", " : "",
		job.warned);
	if (*list)
		cJSON_AddStringToObject(holder, "job", list);
}

int reasons_ask(struct reasons *reasons, const struct target *target)
{
	const struct mount *mount = &target->mount;
	const char *name = target->name;
	char needle[SPELLING_ROOM + 2];
	char label[LABEL_ROOM];
	cJSON *holder;
	int shown = 0;

	*reasons = (struct reasons){.name = name, .status = target_status(target)};
	if (!reasons->status)
		return errno;
	next_runs_note(mount, reasons->status, NULL);
	declaration_note(mount, reasons->status);
	command_add(cJSON_GetObjectItemCaseSensitive(reasons->status, "holder"));
	wait_note(reasons, mount, cJSON_GetObjectItemCaseSensitive(reasons->status, "holder"));
	cJSON_ArrayForEach(holder, cJSON_GetObjectItemCaseSensitive(reasons->status, "holders")) {
		command_add(holder);
		if (shown++ < SHOWN) {
			job_note(holder, name);
			wait_note(reasons, mount, holder);
		}
	}
	cJSON_ArrayForEach(holder, cJSON_GetObjectItemCaseSensitive(reasons->status, "waiters"))
		place_note(holder);
	snprintf(needle, sizeof(needle), "\"%s\"", name);
	if (*target->path) /* the log may spell odd bytes and long paths differently */
		needle[1 + strcspn(name, "/%")] = '\0';
	history_each(mount, needle, history_see, reasons);
	if (*target->path)
		lockfile_judge(
			&reasons->lockfile, target, reasons->status, past_find(reasons, mount));
	keepers_find_flock(reasons->status);
	cJSON_DeleteItemFromObjectCaseSensitive(reasons->status, "daemon");
	label_choose(NULL, NULL, label);
	caller_find(&reasons->caller, mount, label);
	reasons->caller.admin |=
		caller_is_user(&reasons->caller, json_object(reasons->status, "declared"));
	return 0;
}

void reasons_finish(struct reasons *reasons)
{
	cJSON_Delete(reasons->status);
	cJSON_Delete(reasons->end);
	for (int i = 0; i < DENIALS; i++)
		cJSON_Delete(reasons->denials[i]);
	*reasons = (struct reasons){0};
}

/* "ada (pid 4123: backup.sh) in unit backup.service" */
static void who_print(const cJSON *item)
{
	int64_t keeper = keeper_first(item), pid = keeper ? keeper : json_int(item, "pid", 0);
	const char *command = json_text(item, "command");
	const cJSON *place = json_object(item, "runs_in");
	char host[80] = "";

	host_append(host, sizeof(host), item);
	prose("%s", who_of(item).text);
	if (pid > 0)
		prose(" (pid %" PRId64 "%s%s%s)", pid, host, *command ? ": " : "", command);
	else
		prose("%s", host);
	if (place && place_is_shown(json_text(place, "name")))
		prose(" in %s %s", json_text(place, "kind"), json_text(place, "name"));
}

/* Whether the caller is below this hold: guard tells its command the token. */
static bool is_above(const cJSON *holder)
{
	const char *token = getenv("LOKT_TOKEN");

	return token && strtoll(token, NULL, 10) == json_int(holder, "token", -1);
}

static void holder_print(const cJSON *holder)
{
	bool lease = json_is(holder, "kind", "lease");
	int64_t renewals = json_int(holder, "renewals", 0);
	const char *until = json_text(holder, "expires_at");
	char names[REFUSAL_TEXT], keeper[REFUSAL_TEXT], bytes[RANGES_TEXT] = "", slots[SLOTS_TEXT];

	ranges_append(bytes, sizeof(bytes), holder);
	json_names(names, sizeof(names), holder);
	keeper_spell(keeper, holder);
	prose("  held    by ");
	who_print(holder);
	prose(" since %s%s%s", json_text(holder, "acquired_ts"), *until ? " until " : "", until);
	if (renewals > 0)
		prose(", renewed %" PRId64 " time%s", renewals, renewals == 1 ? "" : "s");
	if (json_is(holder, "mode", "shared"))
		prose(", shared");
	if (slots_spell(slots, holder))
		prose(", in %s", slots);
	if (*names)
		prose(", in the group %s", names);
	if (holder_call(holder))
		prose(", with %s%s%s", holder_call(holder), *bytes ? " on " : "", bytes);
	if (lease)
		prose(", as a lease");
	if (*json_text(holder, "reason"))
		prose(", reason \"%s\"", json_text(holder, "reason"));
	if (*json_text(holder, "job"))
		prose("; a job runs under it: %s", json_text(holder, "job"));
	if ((!lease || holder_has_grace(holder)) && is_above(holder))
		prose("; this command runs under it");
	if (*keeper)
		prose("; %s", keeper);
	prose("\n");
}

static void waiter_print(const cJSON *waiter)
{
	char text[REFUSAL_TEXT];

	duration_spell(text, json_int(waiter, "waited_ms", 0));
	if (json_is(waiter, "mode", "shared"))
		text_append(text, sizeof(text), ", shared");
	terms_append(text, sizeof(text), waiter);
	prose("  queue   %" PRId64 ". ", json_int(waiter, "position", 0));
	who_print(waiter);
	prose(" for %s\n", text);
}

static void cooldown_print(const cJSON *cooldown)
{
	char text[REFUSAL_TEXT];

	if (!cooldown)
		return;
	cooldown_spell(text, cooldown);
	prose("  and is  %s: no grants with --every until %s%s\n", text,
		json_text(cooldown, "expires_at"),
		cooldown_allows_retry(cooldown) ? ", except a retry" : "");
}

static void list_print(const cJSON *status, const char *key, void (*print)(const cJSON *item))
{
	const cJSON *list = cJSON_GetObjectItemCaseSensitive(status, key);
	int shown = 0;

	json_each_in(item, list) {
		if (shown++ == SHOWN)
			break;
		print(item);
	}
	if (cJSON_GetArraySize(list) > SHOWN)
		prose("          and %d more\n", cJSON_GetArraySize(list) - SHOWN);
}

/* "12 s ago", of an event. */
static void ago_print(const cJSON *event)
{
	char text[DURATION_TEXT];

	duration_spell(text, moment_age_ms(json_text(event, "ts")));
	prose(" %s ago", text);
}

/* A denial for a cooldown has the reason "held" too. `cools`: it may be one, although the log does not say so. */
static void denial_print(const cJSON *event, bool cools)
{
	const bool held = json_is(event, "reason", "held");
	const int64_t cooldown = json_int(event, "cooldown", 0);
	int64_t count = json_int(event, "count", 1);
	const char *terms = refusal_of_terms(json_text(event, "reason"));
	char cycle[REFUSAL_TEXT];

	prose("  denied  ");
	who_print(event);
	ago_print(event);
	if (cooldown)
		prose(": %sin the cooldown after token %" PRId64, held ? "" : "timeout ", cooldown);
	else
		prose(": %s%s", held ? "already " : "", terms ? terms : json_text(event, "reason"));
	if (held && cools && !cooldown)
		prose(", or in the cooldown");
	if (json_is(event, "reason", "superseded"))
		prose(" by a later request with --latest");
	if (cycle_spell(cycle, event))
		prose(": %s", cycle);
	if (count > 1)
		prose(", %" PRId64 " times", count);
	prose("\n");
}

static void end_print(const cJSON *event)
{
	const char *kind = json_text(event, "event"), *reason = json_text(event, "reason");
	char user[USER_TEXT], outcome[REFUSAL_TEXT] = "";

	outcome_append(outcome, sizeof(outcome), ": ", event);
	user_spell(user, json_int(event, "by_uid", -1));
	prose("  before  ");
	who_print(event);
	prose(" held it until");
	ago_print(event);
	if (strcmp(kind, "stale-break") == 0)
		prose(": its TTL expired");
	else if (strcmp(kind, "force-break") == 0)
		prose(": broken by %s", user);
	else if (*outcome)
		prose("%s", outcome);
	else if (strcmp(reason, "gone") == 0)
		prose(": the session of its host ended");
	else if (*reason)
		prose(": %s", reason);
	prose("\n");
}

static void verdict_print(const struct reasons *reasons)
{
	static const char *const uses[] = {
		"is free", "is held", "is in use", "may be in use", "is stale"};

	prose("%s %s: %s\n", reasons->name, uses[reasons->lockfile.use], reasons->lockfile.because);
}

void reasons_print(const struct reasons *reasons)
{
	const cJSON *freeze = freezes_last(reasons->status, NULL);
	const char *state = json_text(reasons->status, "state");
	char text[REFUSAL_TEXT];

	if (freeze)
		freeze_spell(text, freeze, true);
	if (freeze && strcmp(state, "frozen") == 0)
		prose("%s is %s: no new holders until then\n", reasons->name, text);
	else if (obstacle_spell(text, reasons->status))
		prose("%s is %s\n", reasons->name, text);
	else if (*reasons->lockfile.because)
		verdict_print(reasons);
	else if (json_count(reasons->status, "lost_locks") > 0)
		prose("%s is in use on this host\n", reasons->name);
	else if (reasons->trouble)
		prose("  lock    nobody holds it\n");
	else
		prose("%s is free\n", reasons->name);
	if (freeze && strcmp(state, "frozen") != 0) {
		freeze_spell(text, freeze, true);
		prose("  and is  %s: no new holders until then\n", text);
	}
	freezes_each(other, reasons->status) {
		freeze_spell(text, other, true);
		if (other != freeze)
			prose("  also    %s\n", text);
	}
	if (freeze && lockfile_blocks(&reasons->lockfile))
		verdict_print(reasons);
	cooldown_print(json_object(reasons->status, "cooldown"));
	declaration_print(reasons->status, "  ");
	list_print(reasons->status, "holders", holder_print);
	list_print(reasons->status, "waiters", waiter_print);
	lost_print(reasons->status, "  lost    ");
	lockfile_print(&reasons->lockfile, reasons->status);
	removed_print(reasons->status, "  beware  ");
	for (int i = 0; i < DENIALS; i++)
		if (reasons->denials[i])
			denial_print(reasons->denials[i], json_object(reasons->status, "cooldown"));
	if (reasons->end && strcmp(state, "held") != 0)
		end_print(reasons->end);
}
