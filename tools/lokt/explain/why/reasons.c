/* See reasons.h. */
#include "reasons.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "awaited.h"
#include "base/str.h"
#include "client/freeze.h"
#include "client/cluster.h"
#include "explain/declaration.h"
#include "base/duration.h"
#include "explain/event.h"
#include "explain/named.h"
#include "client/log/history.h"
#include "client/proc/holder.h"
#include "base/json.h"
#include "client/proc/keeper.h"
#include "client/mount/label.h"
#include "base/moment.h"
#include "client/mount/mount.h"
#include "base/output.h"
#include "base/prose.h"
#include "client/proc/place.h"
#include "client/proc/process.h"
#include "explain/refusal.h"
#include "client/mount/target.h"
#include "base/user.h"
#include "explain/ranges.h"
#include "core/base/word.h"
#include "victims.h"

#define SHOWN 5 /* holders, and waiters, before "and N more" */

#define REACH_NEAR (128L << 10) /* bytes at the end of the log that are read if all is well */

/* Notes whether the file that has the path now was ever locked. */
static void past_note(struct reasons *reasons, const cJSON *event)
{
	if (json_is(event, "event", "create") || json_is(event, "event", "link") ||
		event_has_path(event, "to", reasons->name)) {
		reasons->past = PAST_NEVER_LOCKED;
		reasons->node = json_int(event, "node", 0);
		reasons->created = json_is(event, "event", "create");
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

/* A callback for history_within(). Notes a grant of the file under any name. */
static bool grant_see(cJSON *event, void *data)
{
	struct reasons *reasons = data;

	if (json_is(event, "event", "acquire") && json_int(event, "file", -1) == reasons->node)
		reasons->past = PAST_LOCKED;
	return false;
}

/* Keeps the denials and the end of the last hold; history_within(). */
static bool history_see(cJSON *event, void *data)
{
	struct reasons *reasons = data;
	const char *kind = json_text(event, "event");
	cJSON **place = NULL;

	if (reasons->created)
		grant_see(event, reasons);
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

/* Fills in what the last `reach` bytes of the log say about the target. A longer reach may follow a shorter one. */
static void history_read(struct reasons *reasons, const struct target *target, off_t reach)
{
	char needle[SPELLING_ROOM + 2];

	if (reach <= reasons->reach)
		return;
	reasons->reach = reach;
	reasons->created = false;
	for (int i = 0; i < DENIALS; i++) {
		cJSON_Delete(reasons->denials[i]);
		reasons->denials[i] = nullptr;
	}
	snprintf(needle, sizeof(needle), "\"%s\"", target->name);
	if (*target->path) /* the log may spell odd bytes and long paths differently */
		needle[1 + strcspn(target->name, "/%")] = '\0';
	history_within(&target->mount, reach, needle, history_see, reasons);
	if (!*target->path || reasons->past != PAST_NEVER_LOCKED || reasons->created)
		return;
	/* The file may have been locked under another name, before a rename or through a hard link. */
	snprintf(needle, sizeof(needle), "\"file\":%" PRId64 ",", reasons->node);
	history_within(&target->mount, reach, needle, grant_see, reasons);
}

/* Returns how much of the log to read at first. If a name has no job record, as with a lease, only the log says how its last hold
 * ended. */
static off_t reach_choose(const struct target *target, const cJSON *status)
{
	const bool known = *target->path || json_true(status, "recorded");

	return known && json_is(status, "state", "free") ? REACH_NEAR : HISTORY_REACH;
}

void reasons_look_back(struct reasons *reasons, const struct target *target)
{
	history_read(reasons, target, HISTORY_REACH);
}

/* Returns true if lines before those that were read cannot change the file's verdict. Only the log says
 * whether programs lock a file with flock or fcntl, so the verdict on an old PID file needs them. */
static bool file_is_settled(const struct reasons *reasons, const struct target *target)
{
	struct stat st;

	if (!json_object(reasons->status, "file"))
		return lstat(target->path, &st) < 0 && errno == ENOENT;
	return reasons->created || reasons->past == PAST_LOCKED;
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
	if (!awaited_find(reasons->awaited, mount, holder))
		return;
	const char *command = str("lokt, waiting for %s%s", reasons->awaited,
		process_state(keeper_local(holder)) == 'T' ? ", stopped" : "");

	cJSON_DeleteItemFromObjectCaseSensitive(holder, "command");
	cJSON_AddStringToObject(holder, "command", command);
}

/* Sets a lease's "job" to the processes that run under it by guard --under-lease. */
static void job_note(cJSON *holder, const char *name)
{
	struct lease_job job;

	if (!json_is(holder, "kind", "lease") || holder_has_grace(holder))
		return;
	lease_job_find(&job, holder, name);
	if (*job.killed || *job.warned)
		cJSON_AddStringToObject(holder, "job", str_join(", ", job.killed, job.warned));
}

int reasons_ask(struct reasons *reasons, const struct target *target)
{
	const struct mount *mount = &target->mount;
	const char *name = target->name;
	char label[LABEL_ROOM];
	cJSON *holder;
	int shown = 0;

	*reasons = (struct reasons){.name = name, .status = target_status(target)};
	if (!reasons->status)
		return errno;
	reasons->cluster = cluster_read(mount);
	named_note(mount, reasons->status);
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
	history_read(reasons, target, reach_choose(target, reasons->status));
	if (*target->path && !file_is_settled(reasons, target))
		reasons_look_back(reasons, target);
	if (*target->path)
		lockfile_judge(&reasons->lockfile, target, reasons->status, reasons->past);
	keepers_find_flock(reasons->status);
	cJSON_DeleteItemFromObjectCaseSensitive(reasons->status, "daemon");
	label_choose(NULL, NULL, label);
	caller_find(&reasons->caller, mount, label);
	reasons->role =
		rights_role(mount, &reasons->caller, json_object(reasons->status, "declared"));
	return 0;
}

bool reasons_host_is_gone(const struct reasons *reasons, const cJSON *item)
{
	return reasons->cluster && host_of(item) &&
		!cluster_has_name(reasons->cluster, json_text(item, "host"));
}

/* Returns true for a mkdir lock in use, or for a file that names a running process. USE_LIVE alone is not enough,
 * since an idle flock file can be open or have a running creator. */
static bool is_live_lockfile(const struct reasons *reasons)
{
	const struct clues *clues = &reasons->lockfile.clues;

	if (reasons->lockfile.use != USE_LIVE)
		return false;
	if (json_is(json_object(reasons->status, "file"), "type", "folder"))
		return true;
	return clues->life == LIFE_ALIVE && !clues->guessed;
}

bool reasons_warn_lockfile(const struct target *target, const char *command)
{
	struct reasons reasons;
	char word[WORD_QUOTED];

	if (!*target->path)
		return false;
	const bool live = reasons_ask(&reasons, target) == 0 && is_live_lockfile(&reasons);

	if (live)
		say("%s is in use: %s; "
		    "lokt %s knows only flock and fcntl locks, not PID files or mkdir locks; "
		    "to check this one:\t%s why %s",
			target->name, reasons.lockfile.because, command, advice_lokt(),
			word_quote(word, target->name));
	reasons_finish(&reasons);
	return live;
}

void reasons_finish(struct reasons *reasons)
{
	cJSON_Delete(reasons->status);
	cJSON_Delete(reasons->cluster);
	cJSON_Delete(reasons->end);
	for (int i = 0; i < DENIALS; i++)
		cJSON_Delete(reasons->denials[i]);
	*reasons = (struct reasons){0};
}

/* Returns "ada (pid 4123: backup.sh) in unit backup.service". */
static const char *party_text(const cJSON *item)
{
	const struct party party = party_of(item);
	const cJSON *place = json_object(item, "runs_in");
	const char *process = host_text(&party);

	if (party.pid > 0 && !json_true(item, "rebooted"))
		process = str(" (pid %" PRId64 "%s%s)", party.pid, process,
			str_opt(": ", json_text(item, "command")));
	return str("%s%s%s", who_text(&party), process,
		str_if(place && place_is_shown(json_text(place, "name")), " in %s %s",
			json_text(place, "kind"), json_text(place, "name")));
}

/* Whether the caller is below this hold: guard tells its command the token. */
static bool is_above(const cJSON *holder)
{
	const char *token = getenv("LOKT_TOKEN");

	return token && strtoll(token, NULL, 10) == json_int(holder, "token", -1);
}

static void holder_print(const struct reasons *reasons, const cJSON *item)
{
	const struct party holder = party_of(item);
	const int64_t renewals = json_int(item, "renewals", 0);
	const bool has_process = !holder.lease || holder_has_grace(item);
	const char *terms = str_join(", ",
		str_if(renewals > 0, "renewed %" PRId64 " time%s", renewals, str_plural(renewals)),
		str_if(holder.shared, "shared"), str_opt("in ", slots_text(&holder)),
		str_opt("in the group ", group_text(item)),
		str_if(*holder.call, "with %s%s", holder.call, str_opt(" on ", ranges_text(item))),
		str_if(holder.lease, "as a lease"), holder_reason_text(&holder));
	const char *notes = str_join("; ", str_opt("a job runs under it: ", json_text(item, "job")),
		str_if(has_process && is_above(item), "this command runs under it"),
		keeper_text(&holder),
		str_if(reasons_host_is_gone(reasons, item),
			"the host %s is gone (down, unmounted or cut off)", holder.host));

	prose_item("  held    ", "by %s since %s%s%s%s\n", party_text(item),
		json_text(item, "acquired_ts"), str_opt(" until ", json_text(item, "expires_at")),
		str_opt(", ", terms), str_opt("; ", notes));
}

/* Returns the names of a group other than `name`, and other than the pool of which that is a slot. */
static const char *others_text(const cJSON *item, const char *name)
{
	const char *text = "";

	json_each(other, item, "names")
		if (cJSON_IsString(other) && strcmp(other->valuestring, name) != 0 &&
			!(json_object(item, "slot_names") &&
				name_is_slot(name, other->valuestring)))
			text = str_join(" and ", text, other->valuestring);
	return text;
}

static void waiter_print(const cJSON *item, const char *name)
{
	const struct party waiter = party_of(item);

	prose_item("  queue   ", "%" PRId64 ". %s for %s\n", waiter.position, party_text(item),
		str_join(", ", duration_text(waiter.waited_ms), str_if(waiter.shared, "shared"),
			terms_text(&waiter),
			str_opt(*named_slots_text(item, name) ? "needs " : "also needs ",
				others_text(item, name))));
}

static void cooldown_print(const cJSON *cooldown)
{
	prose_item("  and is  ", "%s: no grants with --every until %s%s\n", cooldown_text(cooldown),
		json_text(cooldown, "expires_at"),
		cooldown_allows_retry(cooldown) ? ", except a retry" : "");
}

static void list_print(const struct reasons *reasons, const struct lock_view *lock, const char *key)
{
	const int count = json_count(lock->json, key);
	int shown = 0;

	json_each(item, lock->json, key) {
		if (shown++ == SHOWN)
			break;
		if (party_of(item).position > 0)
			waiter_print(item, lock->name);
		else
			holder_print(reasons, item);
	}
	if (count > SHOWN)
		prose("          and %d more\n", count - SHOWN);
}

static const char *age_text(const cJSON *event)
{
	return duration_text(moment_age_ms(json_text(event, "ts")));
}

/* A denial for a cooldown has the reason "held" too. `cools`: it may be one, although the log does not say so. */
static const char *denial_text(const cJSON *event, bool cools)
{
	const char *reason = json_text(event, "reason"), *terms = refusal_of_terms(reason);
	const int64_t cooldown = json_int(event, "cooldown", 0);
	const bool held = strcmp(reason, "held") == 0;

	if (cooldown)
		return str(
			"%sin the cooldown after token %" PRId64, held ? "" : "timeout ", cooldown);
	if (held)
		return cools ? "already held, or in the cooldown" : "already held";
	if (strcmp(reason, "superseded") == 0)
		return "superseded by a later request with --latest";
	return terms ? terms : reason;
}

static void denial_print(const cJSON *event, bool cools)
{
	const int64_t count = json_int(event, "count", 1);

	prose_item("  denied  ", "%s %s ago: %s%s%s\n", party_text(event), age_text(event),
		denial_text(event, cools), str_opt(": ", cycle_text(event)),
		str_if(count > 1, ", %" PRId64 " times", count));
}

static const char *end_text(const cJSON *event)
{
	char user[USER_TEXT];

	user_spell(user, json_int(event, "by_uid", -1));
	if (json_is(event, "event", "stale-break"))
		return "its TTL expired";
	if (json_is(event, "event", "force-break"))
		return str("broken by %s", user);
	if (*outcome_text(event))
		return outcome_text(event);
	if (json_is(event, "reason", "gone"))
		return "the session of its host ended";
	return json_text(event, "reason");
}

static void verdict_print(const struct reasons *reasons)
{
	static const char *const uses[] = {
		"is free", "is held", "is in use", "may be in use", "is stale"};

	prose("%s %s: %s\n", reasons->name, uses[reasons->lockfile.use], reasons->lockfile.because);
}

/* Prints the first line, and the freezes. */
static void state_print(const struct reasons *reasons, const struct lock_view *lock)
{
	const cJSON *freeze = lock->freeze.json;
	const bool frozen =
		freeze && (strcmp(lock->state, "frozen") == 0 || named_is_pool(lock->json));
	const char *named = named_state_text(lock->json);
	const char *obstacle = *named ? named : obstacle_text(lock->json);

	if (frozen)
		prose("%s is %s: no new holders until then\n", reasons->name,
			freeze_text(freeze, true));
	else if (*obstacle)
		prose("%s is %s\n", reasons->name, obstacle);
	else if (*reasons->lockfile.because)
		verdict_print(reasons);
	else if (lock->lost > 0)
		prose("%s is in use on this host\n", reasons->name);
	else if (reasons->trouble)
		prose_item("  lock    ", "nobody holds it\n");
	else
		prose("%s is free\n", reasons->name);
	if (freeze && !frozen)
		prose_item(
			"  and is  ", "%s: no new holders until then\n", freeze_text(freeze, true));
	freezes_each(other, lock->json)
		if (other != freeze)
			prose_item("  also    ", "%s\n", freeze_text(other, true));
	if (freeze && lockfile_blocks(&reasons->lockfile))
		verdict_print(reasons);
}

void reasons_print(const struct reasons *reasons)
{
	const struct lock_view lock = lock_of(reasons->status);

	state_print(reasons, &lock);
	if (lock.cooldown)
		cooldown_print(lock.cooldown);
	declaration_print(lock.json, "  ");
	named_print(lock.json, "  ");
	list_print(reasons, &lock, "holders");
	list_print(reasons, &lock, "waiters");
	lost_print(lock.json, "  lost    ");
	lockfile_print(&reasons->lockfile, lock.json);
	removed_print(lock.json, "  beware  ");
	for (int i = 0; i < DENIALS; i++)
		if (reasons->denials[i])
			denial_print(reasons->denials[i], lock.cooldown);
	if (reasons->end && strcmp(lock.state, "held") != 0)
		prose_item("  before  ", "%s held it until %s ago%s\n", party_text(reasons->end),
			age_text(reasons->end), str_opt(": ", end_text(reasons->end)));
}
