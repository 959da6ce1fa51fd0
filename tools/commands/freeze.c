/* lokt freeze, lokt unfreeze: refuse new holds on a lock for a while. */
#include "base/commands.h"

#include <errno.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>

#include "base/args.h"
#include "client/cluster.h"
#include "client/declared.h"
#include "core/base/duration.h"
#include "base/duration.h"
#include "client/freeze.h"
#include "base/json.h"
#include "base/moment.h"
#include "client/mount.h"
#include "client/name.h"
#include "base/output.h"
#include "explain/near.h"
#include "explain/refusal.h"
#include "client/target.h"

#define EVERYTHING "@all"

static bool freeze_name_check(const char *name)
{
	return strcmp(name, EVERYTHING) == 0 || name_accept(name);
}

static const char *freeze_what(const char *name)
{
	return strcmp(name, EVERYTHING) == 0 ? "the whole mount" : name;
}

/* Reads --until into a TTL. Returns false after a message if it is no time to come. */
static bool until_parse(const struct args *args, const char *text, int64_t *ttl_ms)
{
	int64_t until;

	if (moment_parse(text, MOMENT_NEXT, &until)) {
		*ttl_ms = until - moment_now_ms();
		if (*ttl_ms > 0 && *ttl_ms <= (int64_t)DURATION_MAX_MS)
			return true;
	}
	args_refuse(args,
		"--until takes a time in the next 30 days like 18:00, tomorrow or "
		"2026-01-28T20:15, not '%s'; --ttl takes a duration",
		text);
	return false;
}

/* Says how long it is frozen, as the mount has it, and with `until` the time when that ends. */
static void freeze_report(const struct mount *mount, const char *name, bool as_json, bool until)
{
	char path[PATH_MAX], text[DURATION_TEXT], end[MOMENT_TEXT];
	int err = mount_entry(mount, "freezes", name, "", path);
	cJSON *freeze = err || as_json ? NULL : json_read(path);
	int64_t left = json_int(freeze, "remaining_ms", 0);

	if (!err && as_json)
		json_copy(path);
	duration_spell(text, left < 1000 ? left : (left + 500) / 1000 * 1000);
	moment_spell(end, moment_now_ms() + left);
	if (freeze)
		printf("%s is frozen for %s%s%s\n", freeze_what(name), text,
			until ? ", until " : "", until ? end : "");
	cJSON_Delete(freeze);
}

/* Counts the waiters for `name`, or for all locks. There a group counts at its first name only. */
static int waiters_count(const struct mount *mount, const char *name)
{
	const bool all = strcmp(name, EVERYTHING) == 0;
	cJSON *status = mount_status(mount, all ? NULL : name);
	int count = cJSON_GetArraySize(cJSON_GetObjectItem(status, "waiters"));

	json_each(lock, status, "locks")
		count += (int)waiters_once(lock);
	cJSON_Delete(status);
	return count;
}

/* Says who may `verb` a declared name, or change its freeze. Returns false if it is not declared. */
static bool declared_say(const struct mount *mount, const char *name, const char *verb)
{
	cJSON *status = strcmp(name, EVERYTHING) == 0 ? NULL : mount_status(mount, name);
	const cJSON *declared = json_object(status, "declared");
	const cJSON *freeze = json_object(status, "freeze");
	const bool found = declared != NULL;

	if (found && json_is(freeze, "name", name))
		say("%s is not yours to %s: %s has frozen it; only that user%s or an admin can "
		    "lift "
		    "that freeze",
			name, verb, who_of(freeze).text, declared_owner_clause(declared).text);
	else if (found)
		say("%s is not yours to %s: the declaration %s leaves that to %s", name, verb,
			json_text(declared, "name"), declared_freezers(declared).text);
	cJSON_Delete(status);
	return found;
}

/* Says why `name` was not frozen; returns the exit code. */
static int freeze_refuse(const struct mount *mount, const char *name, int err)
{
	if (err != EPERM && err != EACCES)
		return refusal_say(mount, DEED_FREEZE, name, err, 0);
	if (!declared_say(mount, name, "freeze"))
		say("%s is not yours to freeze; only its holder, the mount's owner or an admin can",
			freeze_what(name));
	return CODE_NOT_YOURS;
}

int freeze_main(int argc, char **argv)
{
	const char *where = NULL, *until = NULL, *reason = "";
	int64_t ttl_ms = DURATION_UNSET;
	bool json = false;
	const struct flag flags[] = {
		{FLAG("ttl", FLAG_TIME, &ttl_ms, "DUR", "how long it lasts (default: the mount's)"),
			.least = 1},
		{FLAG("until", FLAG_TEXT, &until, "TIME", "until a time: 18:00, 2026-01-28T20:15")},
		{FLAG("reason", FLAG_TEXT, &reason, "TEXT", "the reason, which denied users see")},
		{FLAG("json", FLAG_ON, &json, NULL, "print the freeze as JSON")},
		FLAG_MOUNT(&where),
	};
	struct args args = {.command = "freeze",
		.synopsis = "NAME|PATH [DUR | --until TIME] [--reason TEXT] [--json]",
		.about = "Denies every new hold on NAME until DUR has passed or lokt unfreeze "
			 "lifts\n"
			 "the freeze. Present holders keep theirs. Freezing again changes the "
			 "time.\n"
			 "The NAME @all freezes the whole mount.\n" TARGET_HELP,
		FLAGS(flags)};
	struct target target;
	int code, err, refused;

	if (!args_parse(&args, argc, argv, &code))
		return code;
	if (!args_take_time(&args, &ttl_ms))
		return CODE_USAGE;
	if (until && ttl_ms != DURATION_UNSET)
		return args_refuse(&args, "give --ttl or --until, not both");
	if (until && !until_parse(&args, until, &ttl_ms))
		return CODE_USAGE;
	if (strlen(reason) > REASON_MAX)
		return args_refuse(&args, "--reason takes up to %d bytes", REASON_MAX);
	code = target_settle(&target, &args, freeze_name_check, where);
	if (code != CODE_OK)
		return code;
	near_say(&target.mount, target.name); /* the freeze will make the name known */
	refused = waiters_count(&target.mount, target.name);
	err = reason_write(&target.mount, target.name, ttl_ms, reason);
	if (err)
		return freeze_refuse(&target.mount, target.name, err);
	if (refused > 0 && (refused -= waiters_count(&target.mount, target.name)) > 0)
		say("the freeze has refused %d waiter%s", refused, refused == 1 ? "" : "s");
	freeze_report(&target.mount, target.name, json, until);
	if (strcmp(target.name, "all") == 0)
		say("only the lock named all is frozen; to freeze the whole mount: lokt "
		    "freeze " EVERYTHING);
	return CODE_OK;
}

/* What to say when `name` itself is not frozen, or not any more: the freeze of all may be left. */
static void unfreeze_report(const struct mount *mount, const char *name, bool lifted)
{
	cJSON *status = strcmp(name, EVERYTHING) == 0 ? NULL : mount_status(mount, name);
	const cJSON *freeze = json_object(status, "freeze");
	char text[REFUSAL_TEXT], word[WORD_QUOTED];

	if (freeze) {
		freeze_spell(text, freeze, true);
		word_quote(word, json_text(freeze, "name"));
		say("%s is still %s; lift that with: %s unfreeze %s", name, text, advice_lokt(),
			word);
	} else if (!lifted) {
		say("%s is not frozen", freeze_what(name));
		near_say(mount, name);
	}
	cJSON_Delete(status);
}

/* Lifts the freeze. A path may have been frozen before it became a symbolic link. */
static int target_thaw(struct target *target)
{
	int err = freeze_lift(&target->mount, target->name);

	if (err != ENOENT || !*target->link)
		return err;
	err = freeze_lift(&target->mount, target->link);
	if (err != ENOENT)
		strcpy(target->name, target->link);
	return err;
}

int unfreeze_main(int argc, char **argv)
{
	const char *where = NULL;
	bool json = false;
	const struct flag flags[] = {
		{FLAG("json", FLAG_ON, &json, NULL, "print the result as JSON")},
		FLAG_MOUNT(&where),
	};
	struct args args = {.command = "unfreeze",
		.synopsis = "NAME|PATH [--json]",
		.about = "Lifts the freeze of NAME, or with @all that of the whole mount. Exits "
			 "with 3\n"
			 "if it is not frozen.\n" TARGET_HELP,
		FLAGS(flags)};
	struct target target;
	int code, err;

	if (!args_parse(&args, argc, argv, &code))
		return code;
	code = target_settle(&target, &args, freeze_name_check, where);
	if (code != CODE_OK)
		return code;
	if (cluster_confirm(&target.mount, target.name) == CURRENT_UNKNOWN)
		return CODE_ERROR;
	err = target_thaw(&target);
	if (err == EPERM || err == EACCES) {
		if (!declared_say(&target.mount, target.name, "unfreeze"))
			say("%s is not yours to unfreeze; only the user who froze it, its holder, "
			    "the "
			    "mount's owner or an admin can",
				freeze_what(target.name));
		return CODE_NOT_YOURS;
	}
	if (err && err != ENOENT)
		return refusal_say(&target.mount, DEED_FREEZE, target.name, err, 0);
	unfreeze_report(&target.mount, target.name, err == 0);
	if (err == 0 && json) {
		json_begin("unfrozen", target.name);
		puts("}");
	}
	return err == 0 ? CODE_OK : CODE_NOT_FOUND;
}
