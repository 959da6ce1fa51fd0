/* lokt guard: runs a command while holding a lock. */
#include "base/commands.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "commands/acquire.h"
#include "base/args.h"
#include "core/base/duration.h"
#include "core/base/err.h"
#include "core/base/spec.h"
#include "base/duration.h"
#include "client/label.h"
#include "client/mount.h"
#include "client/name.h"
#include "base/output.h"
#include "explain/refusal.h"
#include "client/request.h"
#include "supervise.h"
#include "client/target.h"

struct guard {
	struct mount mount;
	struct request request;
	char label[LABEL_ROOM];
	struct duty duty;
	bool quiet;
	uint64_t refused; /* the exit code when the lock is not granted */
};

/* Reads --on-lost, whose value may be NULL. --kill-after implies term. */
static int on_lost_parse(const struct args *args, const char *text, struct duty *duty)
{
	static const char *const names[] = {"kill", "term", "warn"};
	const bool patient = duty->kill_after_ms != DURATION_UNSET;
	unsigned i = 0;

	if (!text)
		text = patient ? "term" : "kill";
	while (i < 3 && strcmp(text, names[i]) != 0)
		i++;
	if (i == 3)
		return args_refuse(args, "--on-lost takes kill, term or warn, not '%s'", text);
	duty->on_lost = (enum on_lost)i;
	if (patient && duty->on_lost != LOST_TERM)
		return args_refuse(args, "--kill-after needs --on-lost term, not %s", text);
	return CODE_OK;
}

/* What the flags and operands must be to one another. */
static int guard_check(struct guard *guard, const struct args *args, const char *where)
{
	struct request *request = &guard->request;
	uint64_t ms;

	if (args->noperands == 0)
		return args_refuse(args, "missing NAME and COMMAND");
	if (target_redirect("guard", args->operands[0], where))
		return CODE_USAGE;
	if (args->noperands > 1 && request->thaw &&
		duration_parse(args->operands[0], strlen(args->operands[0]), &ms) == OK)
		return args_refuse(args, "--wait takes no value; to limit the wait use -w %s",
			args->operands[0]);
	if (args->noperands > 1)
		return args_refuse(args, "it takes one NAME; put -- before the command: %s -- %s",
			args->operands[0], args->operands[1]);
	if (!args->rest || !args->rest[0])
		return args_refuse(args, "missing COMMAND; it follows --");
	if (acquire_check(args, request) != CODE_OK)
		return CODE_USAGE;
	guard->duty.argv = args->rest;
	request->names = args->operands[0];
	request->owner = guard->label;
	return name_accept_group(request->names) ? CODE_OK : CODE_USAGE;
}

static bool guard_parse(struct guard *guard, int argc, char **argv, int *code)
{
	const char *mount = NULL, *on_lost = NULL, *owner = NULL;
	struct request *request = &guard->request;
	const struct flag flags[] = {
		{FLAG("ttl", FLAG_LIMIT, &request->ttl_ms, "DUR",
			 "hold for DUR, renewed automatically; none: no limit"),
			.least = 1},
		{FLAG("timeout", FLAG_LIMIT, &request->timeout_ms, "DUR",
			 "give up waiting after DUR (a plain number is seconds)"),
			.letter = 'w'},
		{FLAG("wait", FLAG_ON, &request->thaw, NULL, "also wait while the lock is frozen")},
		{FLAG("try", FLAG_ON, &request->try, NULL,
			 "do not wait; exit with 2 if the lock is held"),
			.letter = 'n'},
		{FLAG("conflict-exit-code", FLAG_NUMBER, &guard->refused, "CODE",
			 "exit with CODE instead of 2 if the lock is not granted"),
			.limit = 255, .letter = 'E'},
		{FLAG("quiet", FLAG_ON, &guard->quiet, NULL, "do not print who holds the lock"),
			.letter = 'q'},
		FLAG_SHARED(request, 's'),
		FLAG_SLOTS(request),
		FLAG_EVERY(request),
		FLAG_LATEST(request),
		FLAG_OWNER(&owner),
		{FLAG("on-lost", FLAG_TEXT, &on_lost, "WHAT",
			"when the hold is lost: kill (default), term or warn")},
		{FLAG("kill-after", FLAG_TIME, &guard->duty.kill_after_ms, "DUR",
			"with --on-lost term: send SIGKILL after DUR")},
		FLAG_MOUNT(&mount),
	};
	struct args args = {
		.command = "guard",
		.synopsis = "NAME[+NAME…] [flags] -- COMMAND [ARG…]",
		.about = "Waits for the lock NAME, or for several, runs COMMAND, and releases the "
			 "lock.\nExits with the code of COMMAND, with 128+n if signal n ended it, "
			 "or with 2 if\nthe lock was not granted. COMMAND inherits the descriptor "
			 "of the lock, so the\nlock lasts until its last child has ended too. "
			 "LOKT_FD has the number of that\ndescriptor, LOKT_TOKEN the fencing "
			 "token, and LOKT_SLOT the slot, from 0.\n",
		.flags = flags,
		.nflags = sizeof(flags) / sizeof(flags[0]),
		.takes_command = true,
	};

	if (!args_parse(&args, argc, argv, code))
		return false;
	*code = on_lost_parse(&args, on_lost, &guard->duty);
	if (*code == CODE_OK)
		*code = guard_check(guard, &args, mount);
	if (*code == CODE_OK && !label_choose(&args, owner, guard->label))
		*code = CODE_USAGE;
	if (*code == CODE_OK && mount_find(&guard->mount, mount) < 0)
		*code = CODE_ERROR;
	return *code == CODE_OK;
}

/* Tells the command to come its token and its slot. An outer guard's slot is not this job's. Returns 0 or an errno. */
static int environment_set(const struct guard *guard, struct hold *hold)
{
	char token[32], slots[SLOTS_TEXT] = "";
	const int err = guard->request.slots > 1 ? hold_slots(hold, slots) : 0;

	if (err)
		return err;
	if (guard->request.slots == 1) /* the mount numbers no holder of a lock with one slot */
		for (size_t i = 0; i < names_count(guard->request.names); i++)
			text_append(slots, sizeof(slots), i > 0 ? " 0" : "0");
	snprintf(token, sizeof(token), "%" PRIu64, hold->token);
	if (setenv("LOKT_TOKEN", token, 1) < 0 ||
		(*slots ? setenv("LOKT_SLOT", slots, 1) : unsetenv("LOKT_SLOT")) < 0)
		return errno;
	return 0;
}

/* Takes the lock. There is no hold after a refusal. */
static int guard_take(struct guard *guard, struct hold *hold)
{
	int64_t start = monotonic_ms();
	int code, err = acquire_hold(hold, &guard->mount, &guard->request, guard->quiet);

	if (err == 0 && (err = environment_set(guard, hold)) == 0)
		return CODE_OK;
	hold_drop(hold);
	code = refusal_judge(&guard->mount, DEED_HOLD, &guard->request, err, monotonic_ms() - start,
		guard->quiet);
	return code == CODE_HELD ? (int)guard->refused : code;
}

int guard_main(int argc, char **argv)
{
	struct guard guard = {.request = {.ttl_ms = DURATION_UNSET, .timeout_ms = DURATION_UNSET},
		.duty = {.mount = &guard.mount,
			.request = &guard.request,
			.hold.fd = -1,
			.kill_after_ms = DURATION_UNSET},
		.refused = CODE_HELD};
	struct hold *hold = &guard.duty.hold;
	int code;

	if (!guard_parse(&guard, argc, argv, &code))
		return code;
	code = guard_take(&guard, hold);
	if (code == CODE_OK && hold->fd >= 0) /* with -E 0, a refusal is not an error */
		code = supervise_run(&guard.duty);
	hold_drop(hold);
	if (!guard.duty.replicated)
		mount_settle(&guard.mount); /* a release, and not the death of a holder */
	return code;
}
