/* lokt renew: a lease of one's own, or the hold that this runs under, lasts longer. */
#include "base/commands.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <unistd.h>

#include "base/args.h"
#include "client/cluster.h"
#include "base/duration.h"
#include "client/hold.h"
#include "base/json.h"
#include "client/label.h"
#include "client/lease.h"
#include "client/mount.h"
#include "client/name.h"
#include "base/output.h"
#include "explain/refusal.h"
#include "client/target.h"

/* Says who holds it, if anybody does, and that it is not the caller. */
static int renew_refuse(const cJSON *status, const char *name)
{
	const cJSON *holder = json_object(status, "holder");
	char text[REFUSAL_TEXT];

	if (!holder) {
		say("nobody holds %s; take it with: lokt lock %s", name, name);
		return CODE_NOT_FOUND;
	}
	obstacle_spell(text, status);
	say("%s is %s: not yours to renew%s; only its holder and the commands under it can", name,
		text,
		json_int(holder, "uid", -1) == (int64_t)getuid() && json_is(holder, "kind", "lease")
			? ", it has another label"
			: "");
	return CODE_NOT_YOURS;
}

/* Whether the lock is leased to another user, or to another label of this one: the file renew asks for
 * the user alone, and agents share theirs. */
static bool is_foreign(const cJSON *status, const char *label)
{
	const cJSON *holder = json_object(status, "holder");

	return json_is(holder, "kind", "lease") && !lease_mine(holder, label);
}

/* Returns CODE_OK, or the exit code after a message. */
static int name_renew(
	const struct mount *mount, const char *name, const char *label, int64_t ttl_ms)
{
	cJSON *status = mount_status(mount, name);
	int code = CODE_OK, err;

	if (is_foreign(status, label)) {
		cJSON_Delete(status);
		if (cluster_confirm(mount, name) == CURRENT_UNKNOWN)
			return CODE_ERROR;
		status = mount_status(mount, name);
	}
	err = !status                       ? errno
		: is_foreign(status, label) ? EPERM
					    : hold_renew_name(mount, name, ttl_ms);
	if (err == EPERM || err == ENOENT)
		code = renew_refuse(status, name);
	else if (err)
		code = refusal_say(mount, DEED_LEASE, name, err, 0);
	cJSON_Delete(status);
	return code;
}

static void renew_report(const struct mount *mount, const char *name, bool as_json)
{
	cJSON *status = as_json ? NULL : mount_status(mount, name);
	int64_t ttl_ms = json_int(json_object(status, "holder"), "ttl_ms", -1);
	char text[DURATION_TEXT];

	if (as_json)
		mount_status_copy(mount, name);
	duration_spell(text, ttl_ms);
	if (!as_json)
		printf("%s is renewed%s%s\n", name, ttl_ms < 0 ? "" : " for ",
			ttl_ms < 0 ? "" : text);
	cJSON_Delete(status);
}

/* Checks the NAME and finds the mount. Returns CODE_OK, or the exit code after a message. */
static int name_settle(const struct args *args, struct mount *mount, const char *where)
{
	if (args->noperands != 1)
		return args_refuse(args, "it takes one NAME");
	if (target_redirect("renew", args->operands[0], where) || !name_accept(args->operands[0]))
		return CODE_USAGE;
	return mount_find(mount, where) < 0 ? CODE_ERROR : CODE_OK;
}

int renew_main(int argc, char **argv)
{
	const char *where = NULL, *owner = NULL;
	int64_t ttl_ms = DURATION_UNSET;
	bool json = false;
	const struct flag flags[] = {
		{"ttl", FLAG_TIME, &ttl_ms, "DUR",
			"how long it lasts from now (default: as before)", 1},
		FLAG_OWNER(&owner),
		{"json", FLAG_ON, &json, NULL, "print the lock as JSON"},
		FLAG_MOUNT(&where),
	};
	struct args args = {"renew", "NAME [DUR] [flags]",
		"Renews the lease that lokt lock took under the same label, or the hold that\n"
		"this command runs under. Exits with 3 if nobody holds NAME, with 4 if it is\n"
		"not yours.\n",
		flags, sizeof(flags) / sizeof(flags[0])};
	char label[LABEL_ROOM];
	struct mount mount;
	int code;

	if (!args_parse(&args, argc, argv, &code))
		return code;
	if (!args_take_time(&args, &ttl_ms) || !label_choose(&args, owner, label))
		return CODE_USAGE;
	code = name_settle(&args, &mount, where);
	if (code != CODE_OK)
		return code;
	code = name_renew(&mount, args.operands[0], label, ttl_ms);
	if (code == CODE_OK)
		renew_report(&mount, args.operands[0], json);
	return code == CODE_OK ? output_end(code) : code;
}
