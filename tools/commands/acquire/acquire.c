/* See acquire.h. */
#include "acquire.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <signal.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/args.h"
#include "base/duration.h"
#include "base/output.h"
#include "client/cluster.h"
#include "client/declared.h"
#include "client/hold.h"
#include "client/mount/label.h"
#include "client/lease.h"
#include "core/base/guard_flags.h"
#include "explain/refusal.h"
#include "client/mount/request.h"
#include "client/mount/timed_call.h"
#include "base/sibling.h"
#include "requeue.h"

#define PATIENCE_MS 1000

struct notice {
	const struct mount *mount;
	enum deed deed;
	const struct request *request;
	pid_t waiter;
};

static bool ends_with(pid_t parent)
{
	return prctl(PR_SET_PDEATHSIG, SIGKILL) == 0 && getppid() == parent;
}

/* Prints the notice, from another process. A timer would interrupt the wait, and later waiters pass an interrupted one. A
 * thread would turn off deadlock detection. */
static int teller_run(void *data)
{
	const struct notice *notice = data;
	const pid_t self = getpid();
	pid_t copy;

	if (!ends_with(notice->waiter) || usleep(PATIENCE_MS * 1000) != 0)
		return 0;
	copy = _Fork(); /* it needs a heap of its own, and may hang in the mount */
	if (copy == 0) {
		descriptors_drop(STDERR_FILENO, -1);
		if (ends_with(self))
			waiting_say(notice->mount, notice->deed, notice->request, notice->waiter);
		_exit(0);
	}
	if (copy > 0)
		waitpid(copy, NULL, 0);
	for (;;) /* the kernel may reap it at its exit, and its pid must stay its own */
		pause();
}

/* As a container's first process, the caller reaps orphans from here on. That setting does not outlast an exec. */
static void orphans_reap(void)
{
	struct sigaction chld;

	if (getpid() == 1 && sigaction(SIGCHLD, NULL, &chld) == 0) {
		chld.sa_flags |= SA_NOCLDWAIT;
		sigaction(SIGCHLD, &chld, NULL);
	}
}

/* Starts the teller if it is `wanted`. */
static pid_t teller_start(struct notice *notice, bool wanted)
{
	orphans_reap();
	return wanted ? sibling_start(teller_run, notice) : -1;
}

static void teller_stop(pid_t teller)
{
	if (teller > 0 && kill(teller, SIGKILL) == 0)
		waitpid(teller, NULL, 0);
}

int acquire_check(const struct args *args, struct request *request)
{
	request->adapts = !request->slots && !request->shared && !strchr(request->names, '+');
	if (request->try && (request->thaw || request->timeout_ms != DURATION_UNSET))
		return args_refuse(args, "--try does not wait; leave out --wait and --timeout");
	if (request->ignore && !label_is_valid(request->ignore))
		return args_refuse(
			args, "--ignore-freeze takes a label: 1 to 64 of A-Z a-z 0-9 . _ - :");
	if (request->shared && request->slots)
		return args_refuse(args, "--shared and --slots exclude each other");
	if (request->take > 1 && !request->slots && !request->adapts)
		return args_refuse(args, "--take needs the size of the pool; add --slots N");
	if (request->slots && request->take > request->slots)
		return args_refuse(args,
			"--take %" PRIu64 " can never be granted: it is more than --slots %" PRIu64,
			request->take, request->slots);
	if (request->retry_ms && !request->every_ms)
		return args_refuse(args, "--retry is for a cooldown; add --every DUR");
	if (request->latest && (request->try || request->timeout_ms == 0))
		return args_refuse(args, "--latest is for waiters; leave out %s",
			request->try ? "--try" : "--timeout 0");
	return CODE_OK;
}

/* Returns the exit code for a request with --take that has no size from the user. */
static int take_check(const struct request *request)
{
	if (request->take <= request->slots)
		return CODE_OK;
	if (request->slots)
		say("--take %" PRIu64 " can never be granted: %s is declared with --slots %" PRIu64,
			request->take, request->names, request->slots);
	else
		say("--take needs the size of the pool; add --slots N, or declare it for %s",
			request->names);
	return CODE_USAGE;
}

int acquire_size(const struct mount *mount, struct request *request, bool reenters, int code)
{
	const bool takes = request->adapts && request->take > 1;

	if (code != CODE_OK) /* --take without a size is a usage error, also without a mount */
		return takes ? take_check(request) : code;
	if (takes || reenters)
		declared_size_adopt(mount, request);
	if (takes && request->take > request->slots) { /* this host may be behind, or loading */
		if (cluster_confirm(mount, request->names) == CURRENT_UNKNOWN)
			return CODE_ERROR;
		declared_size_adopt(mount, request);
	}
	return takes ? take_check(request) : CODE_OK;
}

static int open_flags(const struct request *request)
{
	return request->guarded ? GUARD_FLAGS : 0;
}

int acquire_idle(struct hold *hold, const struct mount *mount, struct request *request)
{
	char text[REQUEST_ROOM];
	int err;

	if (request->latest || request->thaw)
		return EAGAIN;
	orphans_reap();
	do {
		request_write(request, text);
		err = hold_take_idle(hold, mount, text, open_flags(request));
	} while (err == EINVAL && requeue_amend(mount, request));
	return err;
}

int acquire_hold(struct hold *hold, const struct mount *mount, struct request *request, bool quiet)
{
	struct requeue requeue = {.mount = mount, .request = request, .quiet = quiet};
	struct notice notice = {mount, DEED_HOLD, request, getpid()};
	const pid_t teller = teller_start(&notice, !quiet && !request->try);
	const sig_atomic_t stop = true; /* requeue_wanted() decides after an interruption */
	char text[REQUEST_ROOM];
	int err;

	requeue_begin(&requeue);
	do {
		request_write(request, text);
		err = hold_take(hold, mount, text, open_flags(request), &stop);
	} while (requeue_wanted(&requeue, &err));
	teller_stop(teller);
	return err;
}

int acquire_lease(struct lease *lease, const struct mount *mount, struct request *request,
	enum deed deed, bool quiet)
{
	struct requeue requeue = {.mount = mount, .request = request, .quiet = quiet};
	struct notice notice = {mount, deed, request, getpid()};
	const pid_t teller = teller_start(&notice, !quiet && request->timeout_ms > 0);
	int err;

	if (request->timeout_ms > 0)
		requeue_begin(&requeue);
	do {
		err = lease_take(lease, mount, request);
	} while (requeue_wanted(&requeue, &err));
	teller_stop(teller);
	return err;
}
