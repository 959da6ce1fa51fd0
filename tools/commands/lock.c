/* lokt lock: a hold that outlives the command. */
#include "base/commands.h"

#include <errno.h>
#include <stdio.h>

#include "acquire.h"
#include "base/args.h"
#include "base/duration.h"
#include "client/hold.h"
#include "base/json.h"
#include "client/label.h"
#include "client/lease.h"
#include "client/mount.h"
#include "client/name.h"
#include "base/output.h"
#include "explain/refusal.h"
#include "client/request.h"
#include "client/target.h"

/* A hold that only stands in the queue for a lease: over soon, should this process be stopped. */
#define QUEUE_TTL_MS 5000

/* What a user asks of a lease. */
struct wish {
	struct mount mount;
	const char *name;
	char label[LABEL_ROOM];
	int64_t ttl_ms,
		timeout_ms; /* DURATION_UNSET, milliseconds, or DURATION_NONE for the wait */
	bool wait, try, json;
};

static bool lock_parse(struct wish *wish, int argc, char **argv, int *code)
{
	const char *where = NULL, *owner = NULL;
	const struct flag flags[] = {
		{"ttl", FLAG_TIME, &wish->ttl_ms, "DUR", "how long it lasts (default: the mount's)",
			1},
		FLAG_OWNER(&owner),
		{"wait", FLAG_ON, &wish->wait, NULL,
			"wait, also while NAME is frozen; others may go first"},
		{"timeout", FLAG_LIMIT, &wish->timeout_ms, "DUR", "wait for at most DUR"},
		{"try", FLAG_ON, &wish->try, NULL, "do not wait (the default)"},
		{"json", FLAG_ON, &wish->json, NULL, "print the lease as JSON"},
		FLAG_MOUNT(&where),
	};
	struct args args = {"lock", "NAME [DUR] [--wait] [--timeout DUR] [flags]",
		"Takes the lock NAME as a lease, which outlives this command. Only your user\n"
		"under the same label can renew it (lokt renew) or release it (lokt unlock).\n"
		"It ends by itself after DUR. Exits with 2 if NAME is held or frozen.\n",
		flags, sizeof(flags) / sizeof(flags[0])};

	if (!args_parse(&args, argc, argv, code))
		return false;
	*code = CODE_USAGE;
	if (!args_take_time(&args, &wish->ttl_ms))
		return false;
	wish->name = args.operands[0];
	if (args.noperands != 1)
		args_refuse(&args, "it takes one NAME");
	else if (wish->try && (wish->wait || wish->timeout_ms != DURATION_UNSET))
		args_refuse(&args, "--try does not wait; leave out --wait and --timeout");
	else if (!target_redirect("lock", wish->name, where) && name_accept(wish->name) &&
		label_choose(&args, owner, wish->label))
		*code = mount_find(&wish->mount, where) < 0 ? CODE_ERROR : CODE_OK;
	return *code == CODE_OK;
}

/* Waits for the lock in its queue, and lets go of it again. Returns 0 or an errno. */
static int lock_queue(const struct wish *wish, int64_t timeout_ms)
{
	const struct request request = {.names = wish->name,
		.ttl_ms = QUEUE_TTL_MS,
		.timeout_ms = timeout_ms,
		.thaw = wish->wait,
		.owner = wish->label};
	struct hold hold;
	int err = acquire_hold(&hold, &wish->mount, &request, false);

	hold_drop(&hold);
	return err;
}

/* Takes the lease. A lease cannot wait, so its turn is waited for in the queue of the lock; who came
 * to that queue meanwhile goes first, and the wait begins anew. Returns 0 or an errno. */
static int lock_take(const struct wish *wish, int64_t start_ms)
{
	bool wait = wish->wait || wish->timeout_ms != DURATION_UNSET;
	bool timed = wish->timeout_ms != DURATION_UNSET && wish->timeout_ms != DURATION_NONE;

	for (;;) {
		int64_t left = wish->timeout_ms - (monotonic_ms() - start_ms);
		int err = lease_take(&wish->mount, wish->name, wish->label, wish->ttl_ms);

		if (!wait || (err != EEXIST && err != EAGAIN && (err != EBUSY || !wish->wait)))
			return err;
		if (timed && left <= 0)
			return ETIMEDOUT;
		err = lock_queue(wish, timed ? left : DURATION_NONE);
		if (err)
			return err;
	}
}

/* Prints what was got, as the mount has it. */
static void lock_report(const struct wish *wish)
{
	cJSON *status = wish->json ? NULL : mount_status(&wish->mount, wish->name);
	const cJSON *holder = json_object(status, "holder");
	char text[DURATION_TEXT], path[PATH_MAX];

	if (wish->json && lease_path(&wish->mount, wish->name, wish->label, path) == 0)
		json_copy(path);
	duration_spell(text, json_int(holder, "ttl_ms", 0));
	if (holder)
		printf("%s is leased to %s for %s\n", wish->name, json_text(holder, "owner"), text);
	cJSON_Delete(status);
}

/* Says why not; of one's own lease, how to renew it. */
static int lock_refuse(const struct wish *wish, int err, int64_t waited_ms)
{
	cJSON *status = err == EEXIST ? mount_status(&wish->mount, wish->name) : NULL;
	const cJSON *holder = json_object(status, "holder");
	char text[REFUSAL_TEXT], path[PATH_MAX], word[WORD_QUOTED];
	int code = CODE_HELD;

	if (lease_mine(holder, wish->label) &&
		lease_path(&wish->mount, wish->name, wish->label, path) == 0) {
		holder_spell(text, holder);
		word_quote(word, path);
		say("%s is already %s; renew it with: echo 15m >>%s", wish->name, text, word);
	} else {
		code = refusal_say(&wish->mount, DEED_LEASE, wish->name, err, waited_ms);
	}
	cJSON_Delete(status);
	return code;
}

int lock_main(int argc, char **argv)
{
	struct wish wish = {.ttl_ms = DURATION_UNSET, .timeout_ms = DURATION_UNSET};
	int64_t start = monotonic_ms();
	int code, err;

	if (!lock_parse(&wish, argc, argv, &code))
		return code;
	err = lock_take(&wish, start);
	if (err)
		return lock_refuse(&wish, err, monotonic_ms() - start);
	lock_report(&wish);
	return CODE_OK;
}
