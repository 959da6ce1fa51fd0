/* See renewer.h. */
#include "renewer.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/duration.h"
#include "child.h"
#include "client/lease.h"
#include "client/proc/process.h"
#include "client/mount/timed_call.h"
#include "sublease.h"

#define LOOK_MS 400  /* between two checks that the lease was not broken */
#define RETRY_MS 250 /* between two attempts */

/* The requests that guard sends to the renewer. A reply is 0 or an errno. */
enum renewer_op { RENEWER_OP_BEGIN = 1, RENEWER_OP_DISMISS, RENEWER_OP_AWAIT };

/* The state of the renewer process. Times are milliseconds of CLOCK_BOOTTIME. */
struct watch {
	const struct renewer *renewer;
	struct renewed_lease *lease;
	int pipe, channel; /* -1: closed */
	int64_t due_ms;    /* next check time; NEVER before the grant */
	int64_t begun_ms;  /* when guard entered renewer_begin(), or 0 */
};

static void reply(const struct watch *watch, int err)
{
	send(watch->channel, &err, sizeof(err), MSG_NOSIGNAL);
}

bool retry_nap(int64_t start_ms)
{
	sigset_t set;

	usleep(RETRY_MS * 1000);
	return boot_ms() - start_ms < TIMED_CALL_MS || sigpending(&set) < 0 ||
		!sigismember(&set, SIGTERM);
}

/* Releases the lease, unless it is borrowed, and exits. It retries a failed release for up to one TTL. */
static _Noreturn void release(const struct watch *watch)
{
	const struct renewer *renewer = watch->renewer;
	const int64_t start_ms = boot_ms();

	while (!renewer->borrowed && boot_ms() - start_ms < renewer->ttl_ms) {
		const int err = lease_cancel(
			renewer->mount, renewer->name, renewer->label, watch->lease->outcome);

		if (err == 0 || err == ESTALE || !retry_nap(start_ms))
			break;
	}
	_exit(0);
}

/* Tells guard and the warden that the lease is lost, and exits. If the lease is this guard's own and may still
 * exist, the renewer first waits until its TTL has run out, and then releases it. That wait gives the job time to
 * end before another holder gets the lock. */
static _Noreturn void lose(struct watch *watch, enum hold_state state)
{
	struct renewed_lease *lease = watch->lease;

	lease->state = state;
	if (watch->begun_ms)
		reply(watch, state == STATE_REVOKED ? ESTALE : EIO);
	if (state == STATE_REVOKED || watch->renewer->borrowed)
		_exit(0);
	close(watch->pipe);
	/* Answer renewer_await() in advance, so that guard does not block: this process reads no more requests. */
	reply(watch, 0);
	while (boot_ms() < lease->sent_ms + lease->ttl_ms)
		if (!retry_nap(0))
			_exit(0);
	release(watch);
}

/* Returns true if the lease's deadline has passed. While guard waits in renewer_begin(), no job runs yet, so the limit
 * is instead one TTL from the start of that wait. */
static bool is_overdue(const struct watch *watch)
{
	return boot_ms() >= (watch->begun_ms ? watch->begun_ms + watch->lease->ttl_ms
					     : lease_deadlines(watch->lease).lost_ms);
}

/* Renews the lease if that is due, and otherwise checks that it still exists. A renewal that is confirmed after the
 * deadline does not count, since the warden already treats the lease as lost by then. */
static void lease_tend(struct watch *watch)
{
	const struct renewer *renewer = watch->renewer;
	struct renewed_lease *lease = watch->lease;
	const int64_t sent_ms = boot_ms();
	const bool renews = sent_ms >= lease_deadlines(lease).check_ms;
	int err = 0;

	if (renews)
		err = lease_extend(renewer->mount, renewer->name, renewer->label, lease->ttl_ms);
	else if (!watch->begun_ms)
		err = lease_look(renewer->mount, renewer->name, renewer->label);
	if (err == ESTALE || is_overdue(watch))
		lose(watch, err == ESTALE ? STATE_REVOKED : STATE_GRACE_EXPIRED);
	if (renews && err == 0)
		lease->sent_ms = sent_ms;
	if (watch->begun_ms && err == 0 && boot_ms() - lease->sent_ms < margin_ms(lease->ttl_ms)) {
		watch->begun_ms = 0;
		reply(watch, 0);
	}
	/* Align the checks to multiples of LOOK_MS, so that the daemon wakes only once for all renewers of a host. */
	watch->due_ms = least((boot_ms() / LOOK_MS + 1) * LOOK_MS,
		err ? boot_ms() + RETRY_MS : lease_deadlines(lease).check_ms);
}

/* Checks that the lease of --under-lease still exists, and renews it if that is due. */
static void sublease_tend(struct watch *watch)
{
	struct renewed_lease *lease = watch->lease;

	if (sublease_look(watch->renewer, lease) == ESTALE)
		lose(watch, STATE_REVOKED);
	const int64_t sent_ms = boot_ms();
	const bool renewed =
		sent_ms >= lease_deadlines(lease).check_ms && sublease_renew(watch->renewer) == 0;

	if (is_overdue(watch))
		lose(watch, STATE_GRACE_EXPIRED);
	if (renewed)
		lease->sent_ms = sent_ms;
	watch->due_ms = boot_ms() + least(SUBLEASE_LOOK_MS, margin_ms(lease->ttl_ms));
}

/* Reads and discards data from the pipe, and returns false if no process has its write end open any more. The job may
 * write "renew" to the pipe, as it would to a hold's descriptor, but the lease is renewed anyway. */
static bool pipe_drain(int fd)
{
	struct pollfd end = {.fd = fd};
	char bytes[PIPE_BUF];

	return read(fd, bytes, sizeof(bytes)) != 0 && poll(&end, 1, 0) < 1;
}

/* Handles a request from guard, if there is one, and releases the lease if the pipe has no writer left. The request
 * is read first, because guard closes its end of the pipe before renewer_await(), and pipe_drain() must see that
 * close. */
static void renewer_op_run(struct watch *watch)
{
	enum renewer_op op = 0;
	const ssize_t len = recv(watch->channel, &op, sizeof(op), MSG_DONTWAIT);

	if (op == RENEWER_OP_DISMISS)
		_exit(0);
	if (!pipe_drain(watch->pipe))
		release(watch);
	if (op == RENEWER_OP_BEGIN) {
		watch->due_ms = watch->begun_ms = boot_ms();
	} else if (op == RENEWER_OP_AWAIT) {
		reply(watch, 0);
	} else if (len == 0) {
		close(watch->channel);
		watch->channel = -1;
	}
}

static _Noreturn void watch_run(struct watch *watch)
{
	setsid();
	prctl(PR_SET_NAME, PROCESS_RENEWER);
	inheritance_drop();
	fcntl(watch->pipe, F_SETFL, O_NONBLOCK);
	if (watch->renewer->token)
		watch->due_ms = boot_ms();
	for (;;) {
		struct pollfd fds[] = {{watch->pipe, POLLIN, 0}, {watch->channel, POLLIN, 0}};
		const int64_t rest = watch->due_ms - boot_ms();

		if (poll(fds, 2, watch->due_ms == NEVER ? -1 : rest > 0 ? (int)rest : 0))
			renewer_op_run(watch);
		if (boot_ms() >= watch->due_ms && watch->renewer->token)
			sublease_tend(watch);
		else if (boot_ms() >= watch->due_ms)
			lease_tend(watch);
	}
}

/* Forks a child that has all signals blocked from its first instruction on. Returns as fork(2) does. */
static pid_t fork_blocked(void)
{
	sigset_t all, mask;

	sigfillset(&all);
	sigprocmask(SIG_SETMASK, &all, &mask);
	const pid_t pid = fork();

	if (pid != 0)
		sigprocmask(SIG_SETMASK, &mask, NULL);
	return pid;
}

int renewer_start(struct renewer *renewer, int *fd)
{
	struct renewed_lease *lease = mmap(
		NULL, sizeof(*lease), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	int ends[2], channel[2];
	struct stat st;

	if (lease == MAP_FAILED)
		return errno;
	lease->ttl_ms = renewer->ttl_ms;
	lease->sent_ms = boot_ms() - (renewer->borrowed ? renewer->ttl_ms : 0);
	lease->variable = renewer->token != 0;
	if (lease->variable)
		lease->sent_ms = renewer->sent_ms;
	lease->state = STATE_RENEWER_DIED;
	if (pipe2(ends, O_CLOEXEC) < 0 || fstat(ends[1], &st) < 0 ||
		socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, channel) < 0 ||
		(renewer->pid = fork_blocked()) < 0)
		return errno;
	close(ends[renewer->pid == 0]);
	close(channel[renewer->pid == 0]);
	if (renewer->pid == 0)
		watch_run(&(struct watch){renewer, lease, ends[0], channel[0], NEVER, 0});
	snprintf(renewer->link, sizeof(renewer->link), "pipe:[%ju]", (uintmax_t)st.st_ino);
	renewer->lease = lease;
	renewer->channel = channel[1];
	*fd = ends[1];
	return 0;
}

/* Sends a request to the renewer, and returns its reply. Returns ETIMEDOUT if none comes within `patience_ms` (-1 for
 * no limit). If the renewer has exited, reaps it and returns ESRCH. */
static int renewer_op_send(const struct renewer *renewer, enum renewer_op op, int patience_ms)
{
	struct pollfd channel = {renewer->channel, POLLIN, 0};
	int err, ready;

	send(channel.fd, &op, sizeof(op), MSG_NOSIGNAL);
	while ((ready = poll(&channel, 1, patience_ms)) < 0 && errno == EINTR)
		continue;
	if (ready < 1)
		return ETIMEDOUT;
	if (recv(channel.fd, &err, sizeof(err), 0) == sizeof(err))
		return err;
	waitpid(renewer->pid, NULL, 0);
	return ESRCH;
}

int renewer_begin(const struct renewer *renewer)
{
	return renewer_op_send(renewer, RENEWER_OP_BEGIN, -1);
}

void renewer_dismiss(const struct renewer *renewer)
{
	renewer_op_send(renewer, RENEWER_OP_DISMISS, TIMED_CALL_MS);
}

bool renewer_await(const struct renewer *renewer)
{
	return renewer_op_send(renewer, RENEWER_OP_AWAIT, TIMED_CALL_MS) != ETIMEDOUT;
}
