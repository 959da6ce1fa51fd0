/* Simulates the job, which is a command and perhaps a child that may outlast it. This file replaces guard's job.c,
 * child.c, keyboard.c and relay.c. */
#include <errno.h>
#include <sys/wait.h>

#include "commands/guard/child.h"
#include "commands/guard/keyboard.h"
#include "commands/guard/relay.h"
#include "world.h"

#define RELAY_MS 30 /* that sudo takes to pass a signal on */

static struct {
	int64_t ends_ms[PROCESSES];
	int ends_by[PROCESSES]; /* the signal that is on its way, or 0 */
	bool started;           /* the command has passed its gate */
	bool spared;            /* guard has taken the child out of the job */
	bool asked;             /* a user has sent a signal that ends the job */
	bool forked;            /* the child has escaped a SIGKILL */
	bool left;              /* the command has ended by itself */
	uint64_t witnessed;     /* a bit for each signal that the process group got */
} job = {.ends_ms = {[COMMAND] = NO_TIME, [CHILD] = NO_TIME}};

static bool is_alive(enum actor who)
{
	return world.processes[who].alive;
}

static bool has_descriptor(enum actor who)
{
	return world.processes[who].fds & (1U << FD_HOLD);
}

bool job_works(void)
{
	return job.started &&
		(is_alive(COMMAND) || (is_alive(CHILD) && (has_descriptor(CHILD) || !job.left)));
}

pid_t child_start(char **argv, int fd, const struct launch *launch)
{
	process_begin(COMMAND, fd >= 0 ? 1U << fd : 0);
	return COMMAND;
}

/* A signal that arrives before the job's program starts ends the process at once, so it has no child. */
static void work_begin(enum actor who)
{
	job.ends_ms[who] = least(job.ends_ms[who], world.now_ms + world.plan.work[who].lasts_ms);
}

static void command_start(void)
{
	const struct plan *plan = &world.plan;

	tell("the command passes its gate");
	judge_start();
	job.started = true;
	if (!plan->sudo)
		work_begin(COMMAND);
	if (!plan->work[CHILD].lasts_ms || job.ends_by[COMMAND])
		return;
	process_begin(CHILD, plan->child_fd ? world.processes[COMMAND].fds : 0);
	work_begin(CHILD);
}

/* Ends a process at its time, or by the signal that is on its way. */
static void worker_end(enum actor who)
{
	const int sig = job.ends_by[who];

	if (who == COMMAND)
		job.left = !sig && !job.asked;
	if (who == COMMAND && sig == SIGTERM && world.plan.traps && job.started)
		process_end(who, W_EXITCODE(0, 0));
	else
		process_end(who, sig ? sig : W_EXITCODE(world.plan.code, 0));
	if (who == CHILD && world.plan.sudo) {
		job.ends_by[COMMAND] = sig;
		job.ends_ms[COMMAND] = world.now_ms;
	}
}

bool command_is_done(void)
{
	return !job.ends_by[COMMAND] && !world.processes[COMMAND].stopped &&
		world.now_ms >= job.ends_ms[COMMAND];
}

int64_t workers_run(void)
{
	int64_t next_ms = NO_TIME;

	if (!is_alive(WARDEN)) /* PR_SET_PDEATHSIG */
		process_end(COMMAND, SIGKILL);
	if (is_alive(COMMAND) && !job.started && !fd_is_open(FD_GATE))
		command_start();
	for (enum actor who = CHILD; who >= COMMAND; who--) {
		if (!is_alive(who) || world.processes[who].stopped)
			continue;
		if (world.now_ms >= job.ends_ms[who])
			worker_end(who);
		else
			next_ms = least(next_ms, job.ends_ms[who]);
	}
	return next_ms;
}

int workers_reap(int *status)
{
	struct process *command = &world.processes[COMMAND];

	if (command->alive && command->changed) {
		command->changed = false;
		*status = command->stopped ? W_STOPCODE(SIGSTOP) : __W_CONTINUED;
		return COMMAND;
	}
	for (enum actor who = COMMAND; who <= CHILD && !command->alive; who++) {
		struct process *process = &world.processes[who];

		if (process->born && !process->alive && !process->reaped) {
			process->reaped = true;
			*status = process->status;
			return (int)who;
		}
	}
	return command->alive || is_alive(CHILD) ? 0 : -1;
}

static void worker_signal(enum actor who, int sig)
{
	/* Until the job's program has started, its process neither relays nor ignores a signal. */
	const bool relays = who == COMMAND && world.plan.sudo && job.started;
	const enum actor ending = relays ? CHILD : who;
	const bool deaf = world.plan.work[ending].deaf && job.started;

	if (!is_alive(who) || (sig == SIGTSTP && deaf))
		return;
	if (sig == SIGKILL && who == CHILD && world.plan.child_forks && !job.forked) {
		tell("its child has forked");
		job.forked = true;
	} else if (sig == SIGKILL) {
		process_end(who, sig);
	} else if (sig == SIGCONT || sig == SIGSTOP || sig == SIGTSTP) {
		process_stop(who, sig != SIGCONT);
		process_stop(ending, sig != SIGCONT);
	} else if (!deaf && !job.ends_by[ending]) {
		job.ends_by[ending] = sig;
		job.ends_ms[ending] = world.now_ms + (relays ? RELAY_MS : 0);
		world.changes++;
	}
}

void group_signal(int sig)
{
	job.witnessed |= 1ULL << sig;
	job.asked |= (sig == SIGINT || sig == SIGTERM) && is_alive(COMMAND);
	process_send(GUARD, sig);
	worker_signal(COMMAND, sig);
	worker_signal(CHILD, sig);
}

/* ---- job.h ---- */

static bool has_child(void)
{
	return is_alive(CHILD) && !job.spared;
}

/* Signals the whole job. Returns the child if guard may not signal it. */
static struct survivors workers_signal(int command_sig, int sig)
{
	const bool immune = has_child() && world.plan.sudo;

	tell("%s: sends %d to the job", name_of(world.self), sig);
	if (has_child() && !immune)
		worker_signal(CHILD, sig);
	worker_signal(COMMAND, command_sig);
	return immune ? (struct survivors){1, CHILD, EPERM, false} : (struct survivors){0};
}

struct survivors job_signal(const struct job *unused, int sig, pid_t group)
{
	return group == JOB_NO_GROUP || sig == SIGCONT ? workers_signal(sig, sig)
						       : (struct survivors){0};
}

void job_signal_command(const struct job *unused, int sig, pid_t group)
{
	job.asked |= is_alive(COMMAND);
	if (group == JOB_NO_GROUP)
		worker_signal(COMMAND, sig);
}

struct survivors job_ask_to_end(const struct job *unused)
{
	if (is_alive(COMMAND) || has_child())
		judge_ending(SIGTERM);
	job.asked |= is_alive(COMMAND);
	struct survivors survivors = workers_signal(SIGTERM, SIGTERM);

	survivors.asked = survivors.count && is_alive(COMMAND);
	return survivors;
}

struct survivors job_kill(struct job *unused, bool ask)
{
	const bool asked = ask && world.plan.sudo && has_child() && is_alive(COMMAND);

	if (is_alive(COMMAND) || has_child())
		judge_ending(SIGKILL);
	if (asked)
		process_stop(COMMAND, false);
	struct survivors survivors = workers_signal(asked ? SIGTERM : SIGKILL, SIGKILL);

	survivors.asked = asked;
	return survivors;
}

struct survivors job_running(const struct job *unused, pid_t except)
{
	return (struct survivors){.count = (unsigned)is_alive(COMMAND) + has_child(), .pid = CHILD};
}

size_t job_children(const struct job *unused)
{
	const struct process *command = &world.processes[COMMAND], *child = &world.processes[CHILD];

	return world.processes[COURIER].alive || !command->reaped ||
		(child->born && !child->reaped && !job.spared);
}

bool job_has_ended(const struct job *own)
{
	return own->spared.count && job_children(own) == 0;
}

bool command_is_deaf(void)
{
	return world.plan.work[COMMAND].deaf && !world.plan.sudo;
}

bool job_command_ignores(const struct job *it, int sig)
{
	return command_is_deaf() && job.started && is_alive(COMMAND);
}

struct keyboard keyboard_find(void)
{
	return (struct keyboard){};
}

/* Only Ctrl-C sends SIGINT here. */
bool keyboard_has_sent(const struct keyboard *keyboard, const struct signalfd_siginfo *info)
{
	return info->ssi_signo == SIGINT;
}

bool job_may_have_sent(pid_t pid, uid_t uid)
{
	return world.plan.term == TERM_OWN || world.plan.term == TERM_GUARD_BRIEF;
}

bool job_has_memfd(const char *name)
{
	return false;
}

bool job_has_lock(const struct job *unused, const char *spec)
{
	return has_descriptor(COMMAND) || (has_child() && has_descriptor(CHILD));
}

/* Before the warden begins, guard spares its renewer. */
void job_spare(struct job *own, const char *spec, const char *memfd)
{
	const bool spares = has_child() && !(spec && has_descriptor(CHILD));

	job.spared |= spares;
	own->spared.count += spares || world.self == GUARD;
}

/* ---- relay.h, with a witness that answers at once ---- */

void relay_start(struct relay *relay, const char *names, char *const *argv)
{
	relay->channel = -1;
}

void relay_hear(struct relay *relay, const struct delivery *signal)
{
	relay->queue[relay->count++] = *signal;
}

bool relay_next(struct relay *relay, struct delivery *signal)
{
	if (relay->count == 0)
		return false;
	*signal = relay->queue[0];
	for (size_t i = 1; i < relay->count; i++)
		relay->queue[i - 1] = relay->queue[i];
	relay->count--;
	if (job.witnessed & (1ULL << signal->receipt.sig))
		signal->reach = REACH_GROUP;
	return true;
}

void relay_reaped(struct relay *relay, int status)
{
}

void relay_stop(struct relay *relay)
{
}
