/* See refusal.h. */
#include "refusal.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "client/cluster.h"
#include "base/duration.h"
#include "event.h"
#include "client/history.h"
#include "base/json.h"
#include "client/keeper.h"
#include "base/moment.h"
#include "client/mount.h"
#include "base/output.h"

#define DENIALS_MERGED_MS 1000 /* the log has one line for equal denials within this time */

/* "pid 4123", or what is known in its place. */
static void process_add(char out[REFUSAL_TEXT], const cJSON *item)
{
	int64_t keeper = keeper_first(item), pid = keeper ? keeper : json_int(item, "pid", 0);

	if (json_is(item, "kind", "lease"))
		text_append(out, REFUSAL_TEXT, "lease");
	else if (pid > 0)
		text_append(out, REFUSAL_TEXT, "pid %" PRId64, pid);
	else
		text_append(out, REFUSAL_TEXT, "a process that the daemon cannot see");
	host_append(out, REFUSAL_TEXT, item);
}

const char *holder_call(const cJSON *holder)
{
	return json_is(holder, "kind", "flock") || json_is(holder, "kind", "fcntl")
		? json_text(holder, "kind")
		: NULL;
}

/* How a hold that its opener has no more was inherited; nothing of another. */
static void heir_add(char out[REFUSAL_TEXT], const cJSON *holder)
{
	const cJSON *keepers = cJSON_GetObjectItemCaseSensitive(holder, "keepers");
	const bool ended = json_is(holder, "pid_status", "dead");
	const int count = cJSON_GetArraySize(keepers);

	if (keepers && count == 0)
		text_append(out, REFUSAL_TEXT,
			"its process %s; one that you cannot see inherited it",
			ended ? "has ended" : "closed it");
	else if (keepers)
		text_append(out, REFUSAL_TEXT, "inherited from pid %" PRId64 "%s",
			json_int(holder, "pid", 0), ended ? ", which has ended" : "");
	else if (ended && holder_call(holder) && !json_true(holder, "orphan"))
		text_append(out, REFUSAL_TEXT, "its process has ended; another inherited the file");
	if (count > 1)
		text_append(out, REFUSAL_TEXT, ", also by %d more", count - 1);
}

void keeper_spell(char out[REFUSAL_TEXT], const cJSON *holder)
{
	const int64_t keeper = json_int(holder, "kept_by", 0);

	*out = '\0';
	heir_add(out, holder);
	if (!cJSON_IsTrue(cJSON_GetObjectItemCaseSensitive(holder, "orphan")))
		return;
	text_append(out, REFUSAL_TEXT, "taken on an earlier mount, ");
	if (keeper > 0)
		text_append(out, REFUSAL_TEXT, "process %" PRId64 " still has it open", keeper);
	else
		text_append(out, REFUSAL_TEXT, "a process that cannot be seen has it open");
}

void holder_spell(char out[REFUSAL_TEXT], const cJSON *holder)
{
	int64_t remaining = json_int(holder, "remaining_ms", -1);
	char age[DURATION_TEXT], left[DURATION_TEXT];
	char names[REFUSAL_TEXT], keeper[REFUSAL_TEXT];

	duration_spell(age, json_int(holder, "age_ms", 0));
	snprintf(out, REFUSAL_TEXT, "held by %.128s (", json_text(holder, "owner"));
	process_add(out, holder);
	text_append(out, REFUSAL_TEXT, ", %s", age);
	if (remaining >= 0) {
		duration_spell(left, remaining);
		text_append(out, REFUSAL_TEXT, ", expires in %s", left);
	}
	json_names(names, sizeof(names), holder);
	keeper_spell(keeper, holder);
	text_append(out, REFUSAL_TEXT, "%s%s%s%s)", *names ? ", as " : "", names,
		*keeper ? ", " : "", keeper);
}

bool obstacle_spell(char out[REFUSAL_TEXT], const cJSON *status)
{
	const cJSON *holder = json_object(status, "holder");
	const cJSON *list =
		cJSON_GetObjectItemCaseSensitive(status, holder ? "holders" : "waiters");
	int64_t slots = json_int(holder, "slots", 1);
	int waiting = json_count(status, "waiters");
	int more = cJSON_GetArraySize(list) - 1;

	if (holder) {
		holder_spell(out, holder);
	} else if (more >= 0) {
		snprintf(out, REFUSAL_TEXT, "free, but %.128s (", json_text(list->child, "owner"));
		process_add(out, list->child);
		text_append(out, REFUSAL_TEXT, ")");
	} else {
		return false;
	}
	if (more > 0)
		text_append(out, REFUSAL_TEXT, " and %d more", more);
	if (!holder)
		text_append(out, REFUSAL_TEXT, " wait%s for it first", more > 0 ? "" : "s");
	else if (slots > 1)
		text_append(out, REFUSAL_TEXT, ", %d of %" PRId64 " slots", more + 1, slots);
	if (holder && waiting > 0 && (slots > more + 1 || json_is(holder, "mode", "shared")))
		text_append(out, REFUSAL_TEXT, "; %d wait%s for it first", waiting,
			waiting > 1 ? "" : "s");
	return true;
}

void removed_print(const cJSON *status, const char *indent)
{
	char text[REFUSAL_TEXT];
	const cJSON *lock;

	cJSON_ArrayForEach(lock, cJSON_GetObjectItemCaseSensitive(status, "removed"))
	{
		if (json_object(lock, "holder") && obstacle_spell(text, lock))
			printf("%sa removed file of this name is still %s; that does not lock a "
			       "new file\n",
				indent, text);
	}
}

void freeze_spell(char out[REFUSAL_TEXT], const cJSON *freeze, bool scope)
{
	const char *owner = json_text(freeze, "owner"), *reason = json_text(freeze, "reason");
	int64_t remaining = json_int(freeze, "remaining_ms", -1);
	char left[DURATION_TEXT] = "";

	if (remaining >= 0)
		duration_spell(left, remaining);
	snprintf(out, REFUSAL_TEXT, "frozen%s%.128s%s%.254s%s%s%s%s", *owner ? " by " : "", owner,
		*reason ? " (" : "", reason, *reason ? ")" : "", *left ? ", thaws in " : "", left,
		scope && json_is(freeze, "name", "@all") ? " (the whole mount is frozen)" : "");
}

bool cycle_spell(char out[REFUSAL_TEXT], const cJSON *event)
{
	const cJSON *step, *cycle = cJSON_GetObjectItemCaseSensitive(event, "cycle");

	*out = '\0';
	cJSON_ArrayForEach(step, cycle)
	{
		text_append(out, REFUSAL_TEXT, "%spid %" PRId64, *out ? ", " : "",
			json_int(step, "pid", 0));
		if (json_int(step, "host_id", 0) != json_int(event, "host_id", 0))
			text_append(out, REFUSAL_TEXT, " on another host");
		text_append(out, REFUSAL_TEXT, " waits for %s", json_text(step, "name"));
	}
	return *out != '\0';
}

/* How many may hold the lock together, by those who use it now; 0 where that is one, and not said. */
static int64_t slots_in_use(const cJSON *status)
{
	const cJSON *waiters = cJSON_GetObjectItemCaseSensitive(status, "waiters");
	int64_t slots = json_int(json_object(status, "holder"), "slots", 0);

	return slots ? slots : json_int(waiters ? waiters->child : NULL, "slots", 0);
}

/* The text after "NAME is …" when its users do not agree on how many may hold it. False if nobody
 * uses it by now. */
static bool slots_spell(char out[REFUSAL_TEXT], const cJSON *status)
{
	int64_t slots = slots_in_use(status);

	if (!slots && !obstacle_spell(out, status))
		return false;
	if (slots)
		snprintf(out, REFUSAL_TEXT, "in use with --slots %" PRId64 "; use the same value",
			slots);
	else
		snprintf(out, REFUSAL_TEXT, "in use without --slots; leave it out");
	return true;
}

bool reason_spell(char out[REFUSAL_TEXT], const cJSON *status, int err)
{
	const cJSON *freeze = json_object(status, "freeze");

	if (err == EINVAL)
		return slots_spell(out, status);
	if (freeze && (err == EBUSY || !json_object(status, "holder")))
		freeze_spell(out, freeze, true);
	else if (err == EBUSY || !obstacle_spell(out, status))
		return false;
	return true;
}

/* Says what is in the way of the first of `names` that has something; `how` follows it. With NULL for `how` it only
 * looks. Returns false if nothing is in the way by now. */
static bool reason_say(const struct mount *mount, const char *names, int err, const char *how)
{
	char list[REFUSAL_TEXT], text[REFUSAL_TEXT], *rest = list, *name;
	bool found = false;

	snprintf(list, sizeof(list), "%s", names);
	while (!found && (name = strsep(&rest, strchr(names, '/') ? "" : "+"))) {
		cJSON *status = mount_status(mount, name);

		found = status && reason_spell(text, status, err);
		if (found && how && strcmp(name, names) != 0)
			say("%s: %s is %s%s", names, name, text, how);
		else if (found && how)
			say("%s is %s%s", name, text, how);
		cJSON_Delete(status);
	}
	return found;
}

static int held_say(const struct mount *mount, const char *names, int err, const char *how)
{
	const bool said = reason_say(mount, names, err, how);

	if (!said)
		say("%s was %s until a moment ago%s", names, err == EBUSY ? "frozen" : "held", how);
	if (!said || err == ETIMEDOUT)
		cluster_warn_mount(mount);
	return CODE_HELD;
}

/* What denial_see() looks for: a denial in the last `reach_ms`. One name of a group is enough to find it. */
struct recent {
	char name[REFUSAL_TEXT];
	int64_t reach_ms;
	bool found;
};

static bool denial_see(cJSON *event, void *data)
{
	struct recent *recent = data;

	recent->found |= json_is(event, "event", "deny") && !json_is(event, "reason", "limit") &&
		event_concerns(event, recent->name) &&
		moment_age_ms(json_text(event, "ts")) <= recent->reach_ms;
	return false;
}

/* Returns true if a wait timed out because the lock was in use. On a cluster a request for a free lock also times out
 * if etcd does not commit it in time. This then prints the cause and returns false. */
static bool timeout_confirm(const struct mount *mount, const char *names, int64_t waited_ms)
{
	const int64_t since_ms = monotonic_ms() - waited_ms - DENIALS_MERGED_MS;
	const enum currency currency = cluster_confirm(mount, names);
	struct recent recent = {.reach_ms = monotonic_ms() - since_ms};

	if (currency != CURRENT_CONFIRMED)
		return currency == CURRENT_ALONE;
	if (reason_say(mount, names, ETIMEDOUT, NULL))
		return true;
	snprintf(recent.name, sizeof(recent.name), "%.*s", (int)strcspn(names, "+"), names);
	history_each(mount, "\"deny\"", denial_see, &recent);
	if (!recent.found)
		say("%s was not granted: etcd did not commit the request in time; try again",
			names);
	return recent.found;
}

static int deadlock_say(const struct mount *mount, const char *names)
{
	char how[REFUSAL_TEXT + 64], cycle[REFUSAL_TEXT];
	cJSON *event = history_last(mount, "deny", "deadlock", "pid", getpid());
	bool known = cycle_spell(cycle, event);

	if (json_count(event, "cycle") == 1)
		snprintf(cycle, sizeof(cycle), "this command runs under that hold");
	snprintf(how, sizeof(how), "; waiting would deadlock%s%s%s", known ? " (" : "",
		known ? cycle : "", known ? ")" : "");
	cJSON_Delete(event);
	return held_say(mount, names, EDEADLK, how);
}

static int limit_say(const struct mount *mount, const char *names, enum deed deed)
{
	static const char *const limits[] = {
		[DEED_HOLD] = "max_holds=, max_waiters= or max_names",
		[DEED_LEASE] = "max_leases= or max_names",
		[DEED_FREEZE] = "max_freezes= or max_names",
		[DEED_READ] = "max_readers",
	};
	cJSON *event = history_last(mount, "deny", "limit", "pid", getpid());
	const char *limit = json_text(event, "limit");

	say("%s: a limit of the mount is reached, for you or for all users; raise it with: loktfs "
	    "-o %s=",
		names, *limit ? limit : limits[deed]);
	cJSON_Delete(event);
	return CODE_ERROR;
}

static int invalid_say(const struct mount *mount, const char *names)
{
	if (!reason_say(mount, names, EINVAL, ""))
		say("%s: the mount does not support this request; upgrade loktfs to the version of "
		    "lokt",
			names);
	return CODE_ERROR;
}

static void unlogged_say(const struct mount *mount, const char *names)
{
	cJSON *cluster = cluster_read(mount);

	if (cluster)
		say("%s: etcd did not confirm the request, which may still take effect; run lokt "
		    "doctor",
			names);
	else
		say("%s: the mount cannot write its log and grants no locks until it can; check "
		    "its disk",
			names);
	cluster_warn(cluster);
	cJSON_Delete(cluster);
}

/* The errors that say nothing about the names. */
static int trouble_say(const struct mount *mount, const char *names, int err)
{
	switch (err) {
	case EIO: unlogged_say(mount, names); break;
	case ENAMETOOLONG:
		say("%s: too long: names and options together are limited to 255 bytes", names);
		break;
	case ESTALE:
		say("%s: the hold expired before it could be used; use a longer TTL", names);
		break;
	case ESHUTDOWN: say("%s: the daemon is stopping", names); break;
	case ENOTCONN:
	case ECONNABORTED: mount_failure_say(mount, err); break;
	default: say("%s: the mount refused the request: %s", names, strerror(err));
	}
	return CODE_ERROR;
}

int refusal_say(
	const struct mount *mount, enum deed deed, const char *names, int err, int64_t waited_ms)
{
	char waited[DURATION_TEXT], how[DURATION_TEXT + 32];

	switch (err) {
	case EAGAIN:
	case EEXIST:
	case EBUSY: return held_say(mount, names, err, "");
	case ETIMEDOUT:
		if (!timeout_confirm(mount, names, waited_ms))
			return CODE_ERROR;
		duration_spell(waited, waited_ms);
		snprintf(how, sizeof(how), "; gave up after %s", waited);
		return held_say(mount, names, err, how);
	case EDEADLK: return deadlock_say(mount, names);
	case EINVAL: return invalid_say(mount, names);
	case ENOLCK: return limit_say(mount, names, deed);
	case EACCES:
	case EPERM: say("%s: not yours: %s", names, strerror(err)); return CODE_NOT_YOURS;
	default: return trouble_say(mount, names, err);
	}
}

/* Whether that errno says that somebody else has the lock, or froze it. */
static bool refusal_is_held(int err)
{
	return err == EAGAIN || err == EEXIST || err == EBUSY || err == ETIMEDOUT || err == EDEADLK;
}

int refusal_judge(
	const struct mount *mount, const char *names, int err, int64_t waited_ms, bool quiet)
{
	if (!quiet || !refusal_is_held(err))
		return refusal_say(mount, DEED_HOLD, names, err, waited_ms);
	return err != ETIMEDOUT || timeout_confirm(mount, names, waited_ms) ? CODE_HELD
									    : CODE_ERROR;
}
