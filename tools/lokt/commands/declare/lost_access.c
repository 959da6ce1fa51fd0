/* Finds and prints the users who may no longer take a lock after a declaration has changed. See report.h.
 *
 * The result is only an estimate. The daemon cannot be asked about another user's rights, and only the daemon knows which
 * Unix group the admins are in. */
#include <inttypes.h>
#include <string.h>
#include <sys/stat.h>

#include "base/json.h"
#include "base/output.h"
#include "base/str.h"
#include "base/user.h"
#include "client/freeze.h"
#include "client/declared.h"
#include "client/log/history.h"
#include "client/proc/keeper.h"
#include "client/mount/mount.h"
#include "client/policy.h"
#include "client/records.h"
#include "core/base/spec.h"
#include "report.h"
#include "explain/frozen.h"
#include "explain/spared.h"

struct search {
	const char *pattern; /* the name or prefix of the changed declaration */
	const cJSON *before, *after;
	uid_t mount_uid;
	cJSON *verdicts; /* maps each checked "UID NAME" to whether that user lost access */
};

static bool may_take(const cJSON *jobs, const char *name, uid_t uid)
{
	return declared_admits_account(
		policy_declared(&(struct policy){.records = jobs}, name), uid);
}

/* Returns true if the local process behind `item`, such as a holder or waiter, may still take the lock. A process in a
 * container or a service may have a Unix group that its user's account lacks. */
static bool process_keeps(const struct search *search, const char *name, const cJSON *item)
{
	const cJSON *declared = policy_declared(&(struct policy){.records = search->after}, name);
	const int64_t pid = keeper_local(item);

	return pid > 0 && declared_admits_process(declared, pid);
}

/* Returns true if the changed declaration stops the user of `item` from taking the lock `name`. `item` is a JSON object
 * with a "uid", such as a holder. The warning is printed only once for each user and lock. */
static bool user_check(struct search *search, const char *name, const cJSON *item)
{
	const uid_t uid = (uid_t)json_int(item, "uid", 0);
	char key[NAME_MAX_LEN + 16], user[USER_TEXT];

	if (uid == 0 || uid == search->mount_uid || strpbrk(name, "/@") ||
		!pattern_matches(search->pattern, name))
		return false;
	snprintf(key, sizeof(key), "%u %s", uid, name);
	const bool keeps = process_keeps(search, name, item);

	if (cJSON_GetObjectItemCaseSensitive(search->verdicts, key))
		return !keeps && json_true(search->verdicts, key);
	const bool loses = !keeps && !may_take(search->after, name, uid) &&
		may_take(search->before, name, uid);

	cJSON_AddBoolToObject(search->verdicts, key, loses);
	user_spell(user, uid);
	if (loses)
		say("%s: its recent user %s may no longer take it (admins still may)", name, user);
	return loses;
}

/* If `item` is a hold, lease, cooldown or freeze of a user who has lost access, prints the command that ends it. An
 * unlock command includes the token, since --force would otherwise also break the holds of permitted users, who may
 * have the same owner label. */
static void remnant_say(
	struct search *search, const char *name, const cJSON *item, const char *kind)
{
	char user[USER_TEXT];

	if (!item || !user_check(search, name, item))
		return;
	user_spell(user, json_int(item, "uid", 0));
	if (strcmp(kind, "freeze") == 0)
		say("%s: %s still has a freeze; to end it: %s unfreeze %s", name, user,
			advice_lokt(), freeze_operands(item));
	else
		say("%s: %s still has a %s; to end it: %s unlock %s --force --token %" PRId64, name,
			user, kind, advice_lokt(), name, json_int(item, "token", 0));
}

static void lock_check(struct search *search, const cJSON *lock)
{
	const char *name = json_text(lock, "name");

	json_each(holder, lock, "holders")
		remnant_say(
			search, name, holder, json_is(holder, "kind", "lease") ? "lease" : "hold");
	remnant_say(search, name, json_object(lock, "cooldown"), "cooldown");
	json_each(waiter, lock, "waiters")
		user_check(search, name, waiter);
}

/* Checks the user of an "acquire" event from the log; a callback for history_each(). A program that opens the lock's
 * file directly leaves no record in jobs.json, so only the log shows its user. */
static bool grant_see(cJSON *event, void *search)
{
	char names[SPEC_MAX + 1], name[NAME_MAX_LEN + 1];

	json_names(names, sizeof(names), event);
	if (json_is(event, "event", "acquire") && names_ok(names))
		for (const char *rest = names; names_next(&rest, name);)
			user_check(search, name, event);
	return false;
}

/* Returns true if the declaration that governs `pattern` has the same owner, group and mode in both. */
static bool rights_are_kept(const char *pattern, const cJSON *before, const cJSON *after)
{
	const cJSON *old = policy_declared(&(struct policy){.records = before}, pattern);
	const cJSON *new = policy_declared(&(struct policy){.records = after}, pattern);

	return json_int(old, "uid", -1) == json_int(new, "uid", -1) &&
		json_int(old, "gid", -1) == json_int(new, "gid", -1) &&
		declared_mode(old) == declared_mode(new);
}

/* Returns true if the declaration that governs `pattern`, if any, admits all users. */
static bool is_open(const char *pattern, const cJSON *jobs)
{
	const cJSON *declared = policy_declared(&(struct policy){.records = jobs}, pattern);

	return !declared || (~declared_mode(declared) & (S_IWGRP | S_IWOTH)) == 0;
}

void lost_access_say(
	const struct mount *mount, const char *pattern, const cJSON *before, const cJSON *after)
{
	if (rights_are_kept(pattern, before, after))
		return;
	struct search search = {pattern, before, after, 0, cJSON_CreateObject()};
	cJSON *status =
		is_excerpt(after) ? cJSON_Duplicate(after, true) : mount_status_read(mount, NULL);
	struct stat root;

	if (status)
		mount_keepers_add(mount, status);
	if (stat(mount->root, &root) == 0)
		search.mount_uid = root.st_uid;
	json_each(lock, status, "locks")
		lock_check(&search, lock);
	freezes_each(freeze, status) {
		remnant_say(&search, json_text(freeze, "name"), freeze, "freeze");
		if (!is_excerpt(before)) /* else no team's freeze reached the name */
			spared_say(freeze, after, before);
	}
	json_each(job, before, "jobs")
		if (!json_true(job, "declared"))
			user_check(&search, json_text(job, "name"), job);
	if (!is_open(pattern, after))
		history_each(mount, str("\"%.*s", (int)strcspn(pattern, "*"), pattern), grant_see,
			&search);
	cJSON_Delete(status);
	cJSON_Delete(search.verdicts);
}
