/* See flags.h. */
#include "flags.h"

#include <string.h>

#include "base/args.h"
#include "base/duration.h"
#include "base/output.h"
#include "client/name.h"
#include "client/target.h"
#include "commands/acquire.h"
#include "core/base/duration.h"
#include "core/base/err.h"
#include "grace.h"

/* Reads --on-lost, whose value may be NULL. --kill-after implies term, unless it can be meant for --max-time. */
static int on_lost_parse(const struct args *args, const char *text, struct duty *duty)
{
	static const char *const names[] = {"kill", "term", "warn"};
	const bool patient =
		duty->kill_after_ms != DURATION_UNSET && duty->max_time_ms == DURATION_NONE;
	unsigned i = 0;

	if (!text)
		text = patient ? "term" : "kill";
	while (i < 3 && strcmp(text, names[i]) != 0)
		i++;
	if (i == 3)
		return args_refuse(args, "--on-lost takes kill, term or warn, not '%s'", text);
	duty->on_lost = (enum on_lost)i;
	if (patient && duty->on_lost != LOST_TERM)
		return args_refuse(
			args, "--kill-after needs --max-time or --on-lost term, not %s", text);
	return CODE_OK;
}

static int grace_check(const struct guard *guard, const struct args *args)
{
	if (guard->duty.grace_ms < GRACE_LEAST_MS || guard->duty.grace_ms > GRACE_MOST_MS)
		return args_refuse(args, "--grace takes a duration from 5s to 24d");
	if (guard->request.ttl_ms != DURATION_UNSET)
		return args_refuse(args, "--grace sets the TTL itself; leave out --ttl");
	return CODE_OK;
}

/* With --no-fork no process stays beside the command, so nothing can renew the hold or end the job. */
static int no_fork_check(struct guard *guard, const struct args *args, const char *on_lost)
{
	const struct duty *duty = &guard->duty;
	const int64_t ttl_ms = guard->request.ttl_ms;
	const struct {
		bool given;
		const char *name;
	} flags[] = {
		{ttl_ms != DURATION_UNSET && ttl_ms != DURATION_NONE, "ttl"},
		{on_lost != NULL, "on-lost"},
		{duty->grace_ms != DURATION_UNSET, "grace"},
		{duty->max_time_ms != DURATION_NONE, "max-time"},
		{duty->kill_after_ms != DURATION_UNSET, "kill-after"},
		{duty->close, "close"},
		{guard->reenter, "reenter"},
		{guard->request.retry_ms != 0, "retry"},
		{guard->under_lease, "under-lease"},
	};

	for (size_t i = 0; i < sizeof(flags) / sizeof(flags[0]); i++)
		if (flags[i].given)
			return args_refuse(args,
				"--%s needs a process beside the command, and --no-fork leaves "
				"none; leave out one of them",
				flags[i].name);
	guard->request.ttl_ms = DURATION_NONE;
	return CODE_OK;
}

/* Under a lease the command gets no grant of its own, so it can neither begin a cooldown nor supersede a waiter. */
static int under_lease_check(const struct guard *guard, const struct args *args)
{
	if (!*guard->label)
		return args_refuse(args,
			"--under-lease needs the lease's label; give --owner or set LOKT_OWNER");
	if (guard->duty.grace_ms != DURATION_UNSET)
		return args_refuse(args,
			"with --under-lease the lease's TTL limits an outage; leave out --grace");
	if (guard->request.every_ms || guard->request.latest)
		return args_refuse(args,
			"--%s needs a grant, and --under-lease may run without one; give it to "
			"lock instead",
			guard->request.latest ? "latest" : "every");
	return CODE_OK;
}

static bool is_duration(const char *text)
{
	uint64_t ms;

	return duration_parse(text, strlen(text), &ms) == OK;
}

/* What the flags and operands must be to one another. */
static int guard_check(struct guard *guard, const struct args *args)
{
	struct request *request = &guard->request;

	if (args->noperands == 0)
		return args_refuse(args, "missing NAME and COMMAND");
	if (target_redirect("guard", args->operands[0], guard->where))
		return CODE_USAGE;
	if (args->noperands > 1 && request->thaw && is_duration(args->operands[0]))
		return args_refuse(args, "--wait takes no value; to limit the wait use -w %s",
			args->operands[0]);
	if (args->noperands > 1 && is_duration(args->operands[1]))
		return args_refuse(args,
			"a duration needs a flag: -w %s limits the wait, and --max-time the job",
			args->operands[1]);
	if (args->noperands > 1)
		return args_refuse(args, "it takes one NAME; put -- before the command: %s -- %s",
			args->operands[0], args->operands[1]);
	if (!args->rest || !args->rest[0])
		return args_refuse(args, "missing COMMAND; it follows --");
	if (acquire_check(args, request) != CODE_OK)
		return CODE_USAGE;
	if (guard->duty.grace_ms != DURATION_UNSET && grace_check(guard, args) != CODE_OK)
		return CODE_USAGE;
	guard->duty.argv = args->rest;
	request->names = args->operands[0];
	request->owner = guard->label;
	return name_accept_group(request->names) ? CODE_OK : CODE_USAGE;
}

/* A line with a second operand cannot be right, so the flags of its COMMAND need not be understood. Returns true after showing the
 * right line. guard_check() has the words for two names, and for a duration without its flag. */
static bool line_is_refused(const struct args *args, int argc, char **argv)
{
	const int at = args_find_command(args, argc, argv);

	for (int i = 0; i < at; i++)
		if (strcmp(argv[i], "--help") == 0 || strcmp(argv[i], "-h") == 0)
			return false;
	return at > 0 && !is_duration(argv[at]) &&
		(at + 1 == argc || strcmp(argv[at + 1], "--") != 0) &&
		!(at > 1 && strcmp(argv[at - 2], "--wait") == 0 && is_duration(argv[at - 1])) &&
		args_refuse_line("guard: put -- before the command", argc, argv, at);
}

bool guard_parse(struct guard *guard, int argc, char **argv, int *code)
{
	const char *on_lost = NULL, *owner = NULL;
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
		FLAG_TAKE(request),
		FLAG_EVERY(request),
		FLAG_RETRY(request),
		FLAG_LATEST(request),
		FLAG_OWNER(&owner),
		{FLAG("on-lost", FLAG_TEXT, &on_lost, "WHAT",
			"when the hold is lost: kill (default), term or warn")},
		{FLAG("grace", FLAG_TIME, &guard->duty.grace_ms, "DUR",
			"let the job continue through an outage shorter than DUR")},
		{FLAG("max-time", FLAG_LIMIT, &guard->duty.max_time_ms, "DUR",
			 "end the job DUR after the grant, and exit with 124"),
			.least = 1, .release = 3},
		{FLAG("kill-after", FLAG_TIME, &guard->duty.kill_after_ms, "DUR",
			"after --max-time or --on-lost term: send SIGKILL after DUR")},
		{FLAG("close", FLAG_ON, &guard->duty.close, NULL,
			 "do not pass the descriptor on; release when COMMAND ends"),
			.letter = 'o', .release = 3},
		{FLAG("reenter", FLAG_ON, &guard->reenter, NULL,
			"if an ancestor holds the lock, run under that hold")},
		{FLAG("under-lease", FLAG_ON, &guard->under_lease, NULL,
			 "if your label has a lease of the lock, run under it"),
			.release = 4},
		{FLAG("no-fork", FLAG_ON, &guard->no_fork, NULL,
			 "become COMMAND; if it closes LOKT_FD, the lock is free"),
			.letter = 'F', .release = 4},
		FLAG_MOUNT(&guard->where),
	};
	struct args args = {
		.command = "guard",
		.synopsis = "NAME[+NAME…] [flags] -- COMMAND [ARG…]",
		.about = "Waits for the lock NAME, or for several, runs COMMAND, and releases the "
			 "lock.\nExits with the code of COMMAND, with 128+n if signal n ended it, "
			 "or with 2 if\nthe lock was not granted. COMMAND inherits the descriptor "
			 "of the lock, so the\nlock lasts until its last child has ended too. "
			 "LOKT_FD has the number of that\ndescriptor, LOKT_TOKEN the fencing "
			 "token, and LOKT_SLOT the slot, from 0. With\n--take it has several, as "
			 "in 0,1.\n",
		FLAGS(flags),
		.takes_command = true,
	};

	if (line_is_refused(&args, argc, argv)) {
		*code = CODE_USAGE;
		return false;
	}
	if (!args_parse(&args, argc, argv, code))
		return false;
	if (guard->no_fork)
		*code = no_fork_check(guard, &args, on_lost);
	else
		*code = on_lost_parse(&args, on_lost, &guard->duty);
	if (*code == CODE_OK)
		*code = guard_check(guard, &args);
	if (*code == CODE_OK && !label_choose(&args, owner, guard->label))
		*code = CODE_USAGE;
	if (*code == CODE_OK && guard->under_lease)
		*code = under_lease_check(guard, &args);
	return *code == CODE_OK;
}
