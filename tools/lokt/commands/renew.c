/* lokt renew: extends the time limit of the caller's lease, or of the hold that the calling job has. */
#include "base/commands.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/args.h"
#include "base/duration.h"
#include "client/hold.h"
#include "client/mount/label.h"
#include "client/lease.h"
#include "client/mount/mount.h"
#include "client/mount/name.h"
#include "base/output.h"
#include "client/view/view.h"
#include "explain/leases.h"
#include "explain/refusal.h"
#include "client/mount/target.h"

/* The renewal that the command line asks for. */
struct wish {
	struct mount mount;
	const char *names;
	char label[LABEL_ROOM];
	int64_t ttl_ms; /* or DURATION_UNSET */
	bool json;
};

/* Says why nothing was renewed. Returns the exit code. */
static int renew_refuse(const struct wish *wish, int err)
{
	struct lock_view *status = leases_status(&wish->mount, wish->names);
	int code = CODE_NOT_YOURS;

	if (!status) {
		code = refusal_say(&wish->mount, DEED_READ, wish->names, errno, 0);
	} else if (err != EPERM && err != ENOENT && err != ESTALE) {
		code = refusal_say(&wish->mount, DEED_LEASE, wish->names, err, 0);
	} else if (!status->holders) {
		say("nobody holds %s; take it with:\t%s lock %s%s", wish->names, advice_lokt(),
			wish->names, lease_terms_text(wish->ttl_ms, wish->label));
		code = CODE_NOT_FOUND;
	} else if (err == ESTALE) {
		say("this job has lost %s, which is now leased; stop the job, or if the lease is its own, close the old descriptor; "
		    "to see whose it is:\t%s status %s",
			wish->names, advice_lokt(), status->name);
	} else if (err != EPERM || !rival_say(&wish->mount, status, wish->label)) {
		say("%s is %s; only its holder, or a command that runs under that hold, can renew it",
			wish->names, foreign_text(&wish->mount, status, " to renew"));
	}
	view_free(status);
	return code;
}

/* Reports that the lock was renewed for `ttl_ms`, which is negative if no TTL is known. Returns the exit code. */
static int renew_report(const struct wish *wish, int64_t ttl_ms)
{
	char text[DURATION_TEXT] = "", name[SPELLING_ROOM];

	name_first(name, sizeof(name), wish->names);
	if (ttl_ms >= 0)
		duration_spell(text, ttl_ms);
	if (wish->json)
		mount_status_copy(&wish->mount, name);
	else
		printf("%s is renewed%s%s\n", wish->names, *text ? " for " : "", text);
	return output_end(CODE_OK);
}

/* Returns true if the caller may have a hold on the lock, and false if a lease holds it exclusively or the status
 * cannot be read. The mount's file `renew` must not be tried on such a lease: it compares only the user, so it could
 * renew a lease with another owner label. */
static bool may_be_hold(const struct wish *wish)
{
	struct lock_view *status = leases_status(&wish->mount, wish->names);

	const bool may = status && (!party_has_lease(status->holder) || status_is_pool(status));

	view_free(status);
	return may;
}

/* Returns the TTL of the hold that was just renewed, or -1. If the lock has several holders, the caller's hold is found
 * by LOKT_TOKEN, which guard sets. Without a match, the result is the requested TTL. */
static int64_t hold_ttl_ms(const struct wish *wish)
{
	struct lock_view *status = leases_status(&wish->mount, wish->names);
	const char *token = getenv("LOKT_TOKEN");
	const bool alone = status && status->nholders == 1;
	int64_t ttl_ms = alone ? -1 : wish->ttl_ms;

	view_each(holder, status, holders)
		if (alone || (token && strtoll(token, NULL, 10) == holder->token))
			ttl_ms = holder->ttl_ms;
	view_free(status);
	return ttl_ms;
}

/* Renews the hold that this command runs under. Returns the exit code. */
static int renew_hold(const struct wish *wish)
{
	char name[SPELLING_ROOM];
	int err;

	name_first(name, sizeof(name), wish->names);
	err = hold_renew_name(&wish->mount, name, wish->ttl_ms);
	return err ? renew_refuse(wish, err) : renew_report(wish, hold_ttl_ms(wish));
}

/* Returns the TTL of guard's lease if this command runs under guard --grace in a cluster, or else -1. The caller leaves
 * such a lease unchanged, because guard renews the lease itself and relies on its TTL. */
static int64_t grace_ttl_ms(const struct wish *wish)
{
	const char *token = getenv("LOKT_TOKEN");
	struct lock_view *status = token ? leases_status(&wish->mount, wish->names) : NULL;
	int64_t ttl_ms = -1;

	view_each(holder, status, holders)
		if (token && party_has_grace(holder) && strtoll(token, NULL, 10) == holder->token)
			ttl_ms = holder->ttl_ms;
	view_free(status);
	return ttl_ms;
}

/* Renews the caller's lease, or else its hold. Returns the exit code. */
static int renew_run(const struct wish *wish)
{
	struct lease lease;

	const int64_t kept_ms = grace_ttl_ms(wish);
	int err;

	if (kept_ms >= 0)
		return renew_report(wish, kept_ms);
	err = lease_call_show(&lease, &wish->mount, wish->names, wish->label);
	if ((err == ENOTTY || lease_has_named_slots(&lease)) &&
		lease_is_ambiguous(&wish->mount, wish->names, wish->label))
		return CODE_USAGE;
	if (!lease_find_renew(&lease, &wish->mount, wish->names, wish->label, wish->ttl_ms, &err))
		return CODE_ERROR;
	if ((err == ENOENT || err == EPERM) && may_be_hold(wish))
		return renew_hold(wish);
	if (err)
		return renew_refuse(wish, err);
	lease_host_warn(&wish->mount, &lease, wish->label, "renewed");
	return renew_report(wish,
		wish->ttl_ms == DURATION_UNSET ? grant_terms_parse(lease.line).ttl_ms
					       : wish->ttl_ms);
}

/* Checks the NAME and finds the mount. Returns CODE_OK, or the exit code after a message. */
static int name_settle(const struct args *args, struct mount *mount, const char *where)
{
	if (args->noperands != 1)
		return args_refuse(args, "it takes one NAME");
	if (target_redirect("renew", args->operands[0], where) ||
		!name_accept_group(args->operands[0]))
		return CODE_USAGE;
	return mount_find(mount, where) < 0 ? CODE_ERROR : CODE_OK;
}

int renew_main(int argc, char **argv)
{
	const char *where = NULL, *owner = NULL;
	struct wish wish = {.ttl_ms = DURATION_UNSET};
	const struct flag flags[] = {
		{FLAG("ttl", FLAG_TIME, &wish.ttl_ms, "DUR",
			 "how long it lasts from now (default: as before)"),
			.least = 1},
		FLAG_OWNER(&owner),
		{FLAG("json", FLAG_ON, &wish.json, NULL, "print the lock as JSON")},
		FLAG_MOUNT(&where),
	};
	struct args args = {.command = "renew",
		.synopsis = "NAME[+NAME…] [DUR] [flags]",
		EXAMPLE("keep your lease until an hour from now.", "lokt renew staging 1h"),
		.about =
			"Extends a lease, the expiring lock that lokt lock takes. You must be the same\n"
			"user and have the same owner label (see --owner) as when you took it. Inside a\n"
			"job that holds NAME, it extends that job's lock. Exits with 3 if nobody holds\n"
			"NAME, and with 4 if the lock is not yours.\n",
		FLAGS(flags)};
	int code;

	if (!args_parse(&args, argc, argv, &code))
		return code;
	if (!args_take_time(&args, &wish.ttl_ms, false) || !label_choose(&args, owner, wish.label))
		return CODE_USAGE;
	code = name_settle(&args, &wish.mount, where);
	wish.names = args.operands[0];
	return code == CODE_OK ? renew_run(&wish) : code;
}
