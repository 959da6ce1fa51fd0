/* Simulates processes and their threads. Each thread is a coroutine, called a task, that runs until it waits. No
 * simulated time passes while a task runs. */
#include <assert.h>
#include <sys/wait.h>
#include <ucontext.h>

#include "world.h"

#define TASKS 8
#define STACK_SIZE (256 << 10)

static struct task {
	enum actor who; /* NOBODY: it has ended */
	void *(*run)(void *);
	void *data;
	int64_t until_ms;
	uint64_t changes; /* world::changes when it began to wait */
	ucontext_t context;
	char stack[STACK_SIZE];
} tasks[TASKS], *running;

static size_t n_tasks;
static ucontext_t scheduler;

static void task_main(void)
{
	running->run(running->data);
	running->who = NOBODY;
}

void task_start(enum actor who, void *(*run)(void *), void *data)
{
	assert(n_tasks < TASKS);
	struct task *task = &tasks[n_tasks++];

	task->who = who;
	task->run = run;
	task->data = data;
	task->until_ms = world.now_ms;
	getcontext(&task->context);
	task->context.uc_stack = (stack_t){.ss_sp = task->stack, .ss_size = STACK_SIZE};
	task->context.uc_link = &scheduler;
	makecontext(&task->context, task_main, 0);
	world.changes++;
}

void task_wait(int64_t until_ms)
{
	running->who = world.self; /* fork(2) may have moved it */
	running->until_ms = until_ms;
	running->changes = world.changes;
	swapcontext(&running->context, &scheduler);
}

void task_sleep(int64_t ms)
{
	for (const int64_t until_ms = world.now_ms + ms; world.now_ms < until_ms;)
		task_wait(until_ms);
}

static bool can_run(const struct task *task)
{
	return world.processes[task->who].alive && !world.processes[task->who].stopped;
}

/* Runs one task that is due, chosen at random. Returns false if none is. */
static bool task_run(void)
{
	const size_t first = (size_t)draw(TASKS);

	for (size_t i = 0; i < n_tasks; i++) {
		struct task *task = &tasks[(first + i) % n_tasks];

		if (!can_run(task) ||
			(task->until_ms > world.now_ms && task->changes == world.changes))
			continue;
		running = task;
		world.self = task->who;
		swapcontext(&scheduler, &task->context);
		world.self = NOBODY;
		return true;
	}
	return false;
}

int64_t tasks_run(void)
{
	int64_t next_ms = NO_TIME;

	for (unsigned turns = 0; task_run(); turns++)
		demand(turns < 10000, "a process runs in a loop");
	for (size_t i = 0; i < n_tasks; i++)
		if (can_run(&tasks[i]))
			next_ms = least(next_ms, tasks[i].until_ms);
	return next_ms;
}

void process_begin(enum actor who, uint32_t fds)
{
	tell("%s begins", name_of(who));
	world.processes[who] = (struct process){.born = true, .alive = true, .fds = fds};
	world.changes++;
}

void process_end(enum actor who, int status)
{
	struct process *process = &world.processes[who];

	if (!process->alive)
		return;
	tell("%s %s %d", name_of(who), WIFSIGNALED(status) ? "is killed by" : "exits with",
		WIFSIGNALED(status) ? WTERMSIG(status) : WEXITSTATUS(status));
	*process = (struct process){.born = true, .status = status};
	if (who >= COMMAND)
		process_send(WARDEN, SIGCHLD);
	world.changes++;
	if (who == world.self) {
		world.self = NOBODY; /* a second courier must not continue this task */
		task_wait(NO_TIME);
	}
}

void process_stop(enum actor who, bool stopped)
{
	struct process *process = &world.processes[who];

	if (!process->alive || process->stopped == stopped)
		return;
	tell("%s %s", name_of(who), stopped ? "stops" : "continues");
	process->stopped = stopped;
	process->changed = true;
	if (who == COMMAND)
		process_send(WARDEN, SIGCHLD);
	world.changes++;
}

void process_send(enum actor who, int sig)
{
	/* Each of these two discards the other. */
	if (sig == SIGCONT || sig == SIGTSTP)
		world.processes[who].signals &= ~(1ULL << SIGCONT | 1ULL << SIGTSTP);
	if (sig == SIGCONT)
		process_stop(who, false);
	if (world.processes[who].alive)
		world.processes[who].signals |= 1ULL << sig;
	world.changes++;
}

bool fd_is_open(enum fd fd)
{
	for (enum actor who = GUARD; who < PROCESSES; who++)
		if (world.processes[who].fds & (1U << fd))
			return true;
	return false;
}
