/* Simulates the system calls that guard makes, such as those for descriptors, sockets, waiting and fork(2). See
 * system.h. */
#include "system.h"

#include <assert.h>
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "base/json.h"
#include "client/mount/request.h"
#include "client/mount/timed_call.h"
#include "commands/guard/courier.h"
#include "commands/guard/sublease.h"
#include "commands/guard/supervise.h"
#include "commands/guard/warden.h"
#include "world.h"

#define MESSAGES 64
#define MESSAGE_SIZE 96

/* The messages that wait at one end of a socket. */
struct queue {
	size_t first, count, sizes[MESSAGES];
	char messages[MESSAGES][MESSAGE_SIZE];
};

static struct {
	struct queue queues[FDS];
	bool counted[FDS]; /* the eventfd is readable */
	int64_t timer_ms;  /* when the timerfd fires */
	bool listens;      /* the hold is in the epoll set */
	uint32_t reported; /* the events of the hold that epoll has reported */
	bool supervises;   /* guard has come to supervise_run() */
	struct renewed_lease lease;
	struct duty duty;          /* guard's */
	struct watchdog *watchdog; /* guard's */
	struct {
		struct duty duty;
		struct watchdog watchdog;
		struct renewer renewer;
	} forked; /* the copies in its children */
} kernel;

static struct process *self(void)
{
	return &world.processes[world.self];
}

static int fd_open(enum fd fd)
{
	self()->fds |= 1U << fd;
	return (int)fd;
}

int sim_nothing(int first, ...)
{
	(void)first;
	return 0;
}

int sim_open(const char *call)
{
	if (strcmp(call, "eventfd") == 0)
		return fd_open(self()->fds & (1U << FD_NEWS) ? FD_WAKE : FD_NEWS);
	if (strcmp(call, "signalfd") == 0)
		return fd_open(FD_SIGNALS);
	if (strcmp(call, "timerfd") == 0)
		return fd_open(FD_TIMER);
	return fd_open(strcmp(call, "epoll") == 0 ? FD_EPOLL : FD_ROOT);
}

int sim_pair(const char *call, int ends[2])
{
	const bool renewer = !kernel.supervises || world.self == RENEWER;
	const enum fd pipe = renewer ? FD_PIPE : FD_GATE_OUT;
	const enum fd socket = renewer ? FD_TO_GUARD : FD_TO_WARDEN;

	ends[0] = fd_open(strcmp(call, "pipe") == 0 ? pipe : socket);
	ends[1] = fd_open((enum fd)(ends[0] ^ 1));
	return 0;
}

int sim_close(int fd)
{
	if (fd >= 0 && !self()->in_timed_call)
		self()->fds &= ~(1U << fd);
	world.changes++;
	return 0;
}

/* The real call runs in a child, so the descriptors that it closes stay open in the caller. */
char *timed_call_with(int ms, int kept, char *(*act)(const void *data), const void *data)
{
	self()->in_timed_call = true;
	char *text = act(data);

	self()->in_timed_call = false;
	return text;
}

ssize_t sim_send(int fd, const void *data, size_t size)
{
	if (fd < 0 || !fd_is_open((enum fd)(fd ^ 1))) {
		errno = EPIPE;
		return -1;
	}
	struct queue *queue = &kernel.queues[fd ^ 1];
	const size_t at = (queue->first + queue->count++) % MESSAGES;

	assert(queue->count <= MESSAGES && size <= MESSAGE_SIZE);
	memcpy(queue->messages[at], data, size);
	queue->sizes[at] = size;
	if (fd == FD_TO_PARENT)
		judge_report(data);
	world.changes++;
	return (ssize_t)size;
}

static short fd_events(int fd)
{
	if (fd == FD_TIMER)
		return world.now_ms >= kernel.timer_ms ? POLLIN : 0;
	if (fd == FD_SIGNALS)
		return self()->signals ? POLLIN : 0;
	if (fd == FD_NEWS)
		return kernel.counted[fd] ? POLLIN : 0;
	return (kernel.queues[fd].count ? POLLIN : 0) |
		(fd_is_open((enum fd)(fd ^ 1)) ? 0 : POLLHUP);
}

ssize_t sim_recv(int fd, void *data, size_t size, int flags)
{
	while (fd >= 0 && !fd_events(fd) && !(flags & MSG_DONTWAIT))
		task_wait(NO_TIME);
	if (fd < 0 || !fd_events(fd)) {
		errno = fd < 0 ? EBADF : EAGAIN;
		return -1;
	}
	struct queue *queue = &kernel.queues[fd];

	if (queue->count == 0)
		return 0;
	assert(size == queue->sizes[queue->first]);
	memcpy(data, queue->messages[queue->first], size);
	queue->first = (queue->first + 1) % MESSAGES;
	queue->count--;
	return (ssize_t)size;
}

ssize_t sim_read(int fd, void *data)
{
	if (fd == FD_PIPE && !fd_is_open(FD_HOLD))
		return 0;
	if (fd == FD_PIPE || !self()->signals) {
		errno = EAGAIN;
		return -1;
	}
	const int sig = __builtin_ctzll(self()->signals);

	self()->signals &= ~(1ULL << sig);
	*(struct signalfd_siginfo *)data =
		(struct signalfd_siginfo){.ssi_signo = (uint32_t)sig, .ssi_pid = INIT};
	return sizeof(struct signalfd_siginfo);
}

static int64_t timeout_end_ms(int timeout_ms)
{
	return timeout_ms < 0 ? NO_TIME : world.now_ms + timeout_ms;
}

int sim_poll(struct pollfd *fds, nfds_t count, int timeout_ms)
{
	for (const int64_t until_ms = timeout_end_ms(timeout_ms);; task_wait(until_ms)) {
		int ready = 0;

		for (struct pollfd *fd = fds; fd < fds + count; fd++) {
			fd->revents = fd->fd < 0 ? 0 : fd_events(fd->fd) & (fd->events | POLLHUP);
			ready += fd->revents != 0;
		}
		if (ready || world.now_ms >= until_ms)
			return ready;
	}
}

int sim_eventfd_write(int fd)
{
	kernel.counted[fd] = true;
	world.changes++;
	return 0;
}

int sim_eventfd_read(int fd)
{
	kernel.counted[fd] = false;
	return 0;
}

int sim_timerfd_settime(const struct itimerspec *when)
{
	kernel.timer_ms = when->it_value.tv_sec * 1000 + when->it_value.tv_nsec / 1000000;
	if (kernel.timer_ms <= world.now_ms)
		world.changes++;
	return 0;
}

void timer_fire(void)
{
	world.changes += kernel.timer_ms == world.now_ms;
}

int64_t timer_due_ms(void)
{
	return kernel.timer_ms > world.now_ms ? kernel.timer_ms : NO_TIME;
}

int sim_epoll_ctl(int fd)
{
	kernel.listens |= fd == FD_HOLD;
	return 0;
}

static uint32_t hold_events(void)
{
	if (!kernel.listens || !fd_is_open(FD_HOLD))
		return 0;
	if (world.processes[RENEWER].born)
		return fd_is_open(FD_PIPE) ? 0 : EPOLLERR;
	return service_events();
}

int sim_epoll_wait(struct epoll_event *event, int timeout_ms)
{
	for (const int64_t until_ms = timeout_end_ms(timeout_ms);; task_wait(until_ms)) {
		if (hold_events() & ~kernel.reported) {
			event->events = kernel.reported = hold_events();
			return 1;
		}
		if (kernel.counted[FD_WAKE]) {
			kernel.counted[FD_WAKE] = false;
			event->events = EPOLLIN;
			return 1;
		}
		if (world.now_ms >= until_ms)
			return 0;
	}
}

int sim_usleep(useconds_t us)
{
	task_sleep(us / 1000);
	return 0;
}

int sim_sigaction(struct sigaction *old)
{
	if (old)
		*old = (struct sigaction){.sa_handler = SIG_DFL};
	return 0;
}

int sim_sigpending(sigset_t *set)
{
	sigemptyset(set);
	for (int sig = 1; sig < 32; sig++)
		if (self()->signals & (1ULL << sig))
			sigaddset(set, sig);
	return 0;
}

int sim_raise(int sig)
{
	if (sig == SIGINT)
		process_end(world.self, sig);
	process_stop(world.self, true);
	task_wait(world.now_ms);
	return 0;
}

int sim_kill(pid_t pid, int sig)
{
	if (pid == GUARD || pid == WARDEN)
		process_send((enum actor)pid, sig);
	return 0;
}

pid_t sim_getpid(void)
{
	return (pid_t)world.self;
}

pid_t sim_getppid(void)
{
	return world.processes[GUARD].alive ? GUARD : INIT;
}

_Noreturn void sim_exit(int code)
{
	process_end(world.self, W_EXITCODE(code, 0));
	abort();
}

int sim_waitid(void)
{
	return world.processes[RENEWER].born ? 0 : -1;
}

pid_t sim_waitpid(pid_t pid, int *status, int flags)
{
	const bool others = world.processes[RENEWER].alive || world.processes[COURIER].alive;
	int ignored;

	if (pid < 0 && (flags & WNOHANG)) {
		pid = workers_reap(status ? status : &ignored);
		return pid < 0 && world.self == GUARD && others ? 0 : pid;
	}
	while (world.processes[pid].alive && !(flags & WNOHANG))
		task_wait(NO_TIME);
	return world.processes[pid].alive ? 0 : pid;
}

int sim_pthread_create(void *(*run)(void *), void *data)
{
	task_start(world.self, run, data);
	return 0;
}

int sim_mutex_lock(pthread_mutex_t *mutex)
{
	while (pthread_mutex_trylock(mutex) != 0)
		task_wait(NO_TIME);
	return 0;
}

void *sim_mmap(void)
{
	return &kernel.lease;
}

static void *renewer_main(void *unused)
{
	int fd;

	renewer_start(&kernel.forked.renewer, &fd);
	return unused;
}

static void *warden_main(void *unused)
{
	(void)unused;
	close(FD_TO_WARDEN);
	warden_run(&kernel.forked.duty, &kernel.forked.watchdog,
		&(struct launch){.gate = {FD_GATE_OUT, FD_GATE}}, FD_TO_PARENT);
}

static void *courier_main(void *unused)
{
	(void)unused;
	courier_run(&kernel.forked.watchdog, kernel.duty.grace_ms);
}

/* A coroutine cannot be copied. So the renewer repeats the call that has started it, and guard's other children begin at their
 * functions. The warden exits after it has started a courier, so its coroutine becomes that process. */
pid_t sim_fork(void)
{
	if (world.self == RENEWER)
		return 0;
	if (world.self == WARDEN) {
		process_begin(COURIER, self()->fds);
		world.self = COURIER;
		process_end(WARDEN, 0);
		return 0;
	}
	static void *(*const mains[])(void *) = {
		[RENEWER] = renewer_main, [WARDEN] = warden_main, [COURIER] = courier_main};
	const enum actor later = world.processes[WARDEN].born ? COURIER : WARDEN;
	const enum actor child = kernel.supervises ? later : RENEWER;

	kernel.forked.duty = kernel.duty;
	if (child == RENEWER)
		kernel.forked.renewer = kernel.duty.renewer;
	else
		kernel.forked.watchdog = *kernel.watchdog;
	process_begin(child, self()->fds);
	task_start(child, mains[child], NULL);
	return (pid_t)child;
}

/* The linker puts this between supervise.c and watchdog.c, so that sim_fork() can copy the watchdog. */
__typeof__(watchdog_init) __wrap_watchdog_init, __real_watchdog_init;

int __wrap_watchdog_init(struct watchdog *watchdog, const struct mount *mount, const char *names,
	const struct hold *hold, struct renewed_lease *lease)
{
	kernel.watchdog = watchdog;
	return __real_watchdog_init(watchdog, mount, names, hold, lease);
}

/* Answers for /proc/self/fdinfo, which lists the files in the epoll set. */
__typeof__(json_slurp) __wrap_json_slurp;

char *__wrap_json_slurp(const char *path)
{
	return strdup(kernel.listens && fd_is_open(FD_HOLD) ? "tfd: 1\ntfd: 2\n" : "tfd: 1\n");
}

/* Does what guard.c and grace.c do after the grant. Returns 0 or an errno. */
static int duty_prepare(struct duty *duty)
{
	const struct plan *plan = &world.plan;
	int err;

	duty->hold = (struct hold){.fd = -1, .token = TOKEN};
	if (plan->holding == BY_HOLD || plan->holding == BY_CLUSTER_HOLD) {
		duty->hold.fd = fd_open(FD_HOLD);
		duty->hold.ttl_ms = plan->ttl_ms;
		duty->hold.since_ms = monotonic_ms();
		return 0;
	}
	duty->renewer = (struct renewer){.mount = duty->mount, .ttl_ms = plan->ttl_ms};
	if (plan->holding == BY_SUBLEASE)
		return (err = sublease_take(duty, NULL)) || duty->reentered ? err : ESTALE;
	draw(2); /* keeps the schedules of saved seeds */
	err = renewer_start(&duty->renewer, &duty->hold.fd);
	task_sleep(plan->lag_ms / 2); /* the reply with the grant */
	if (err)
		return err;
	return renewer_begin(&duty->renewer);
}

static void *guard_main(void *unused)
{
	static const struct mount mount = {.root = "/mnt"};
	static struct request request = {.names = "x"};
	static char word[] = "job", *argv[] = {word, NULL};
	struct duty *duty = &kernel.duty;

	(void)unused;
	request.overdue_ms = world.plan.watched ? 3600000 : 0;
	*duty = world.plan.duty;
	duty->mount = &mount;
	duty->request = &request;
	duty->argv = argv;
	const int err = duty_prepare(duty);

	duty->granted_ms = world.granted_ms = world.now_ms;
	kernel.supervises = true;
	_exit(err || supervise_prepare(duty) ? 1 : supervise_run(duty));
}

void guard_start(void)
{
	kernel.timer_ms = NO_TIME;
	process_begin(GUARD, 0);
	task_start(GUARD, guard_main, NULL);
}
