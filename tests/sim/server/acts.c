/* See acts.h. What each seed does much of is chosen once for it: a few names for many, or many for few. */
#include "acts.h"

#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>

#include "core/base/guard_flags.h"
#include "kernel.h"
#include "labels.h"
#include "fair.h"
#include "named.h"
#include "people.h"
#include "records.h"
#include "schedule.h"
#include "specs.h"
#include "story.h"
#include "tree.h"
#include "trouble.h"
#include "vdisk.h"
#include "views.h"

static uint32_t below(uint32_t n)
{
	return dice_below(&world->dice, n);
}

/* A thread that is in no call, of a process that may yet do something; NULL: there is none. */
static struct thread *somebody(struct process **found)
{
	uint32_t from = below(PEOPLE);

	for (uint32_t i = 0; i < PEOPLE; i++) {
		struct process *process = &world->people[(from + i) % PEOPLE];

		for (unsigned t = 0; process->alive && !process->dying && t < process->n_threads;
			t++)
			if (process->threads[t].op == OP_NONE) {
				*found = process;
				process->threads[t].sleeps = false;
				return &process->threads[t];
			}
	}
	return NULL;
}

/* A descriptor of the process, of a file in this place (PLACES: any); -1 without one. */
static int descriptor(const struct process *process, enum place place)
{
	uint32_t from = below(FDS);

	for (uint32_t i = 0; i < FDS; i++) {
		int fd = (int)((from + i) % FDS);

		if (process->fds[fd] && (place == PLACES || process->fds[fd]->place == place))
			return fd;
	}
	return -1;
}

static const char *name(void)
{
	static const char *const names[] = {"a", "b", "c", "d"};

	return names[below(4)];
}

/* Returns the flags of an open that asks for a lock or a lease. */
static int asking_flags(const struct process *process, enum place place)
{
	if (place != AT_LOCKS)
		return O_RDWR | O_CREAT | O_TRUNC;
	return process_marks(process->pid) ? O_RDWR | GUARD_FLAGS : O_RDWR;
}

/* Who was interrupted mostly comes back. */
static bool returns(struct process *process, struct thread *thread)
{
	if (!thread->interrupted || below(3) == 0)
		return false;
	char text[TEXT];

	strcpy(text, thread->wanted);
	thread_open(process, thread, thread->wanted_place, text,
		asking_flags(process, thread->wanted_place));
	return true;
}

static void act_open(struct process *process, struct thread *thread)
{
	enum place place = AT_LOCKS;
	char text[TEXT], longer[TEXT];

	if (returns(process, thread))
		return;
	const char *spec = specs_are_for_jobs() ? spec_of_job(&place) : spec_of_lock();

	spec = spec_with_pass(spec_with_watch(spec, text), place, longer);
	const bool blocks =
		below(12) || process_marks(process->pid); /* or the flags would mean idle */

	thread_open(process, thread, place, spec,
		asking_flags(process, place) | (blocks ? 0 : O_NONBLOCK));
}

/* Does something with a descriptor. */
static void act_use(struct process *process, struct thread *thread)
{
	static const char *const commands[] = {
		"renew\n", "renew", "renew 40ms\n", "renew 10s", "nonsense\n"};
	static const char *const outcomes[] = {"exit 0\n", "exit 7", "signal 15\n"};
	static const char *const ttls[] = {"50ms\n", "\n", "10m\n", "nonsense\n"};
	int fd = descriptor(process, PLACES);

	if (fd < 0) {
		act_open(process, thread);
		return;
	}
	const struct file *file = process->fds[fd];

	if (!file->dead && strcmp(file->text, "renew") == 0)
		act_open(process, thread);
	else if (file->dead || below(3) == 0)
		process_close(process, fd);
	else if (file->place == AT_LOCKS && specs_are_for_pools() && below(3))
		thread_write(process, thread, fd, outcomes[below(3)]);
	else if (file_is_view(file))
		views_continue(process, thread);
	else if (in_tree(file->place))
		tree_use(process, thread, fd);
	else if (file->place == AT_ROOT && below(3) && !file->read_by)
		thread_read(process, thread, fd, below(2));
	else if (file->place == AT_ROOT || below(5) == 0)
		thread_poll(process, thread, fd);
	else if (file->place == AT_LOCKS && below(3) == 0)
		thread_read(process, thread, fd, true);
	else if (file->place == AT_LOCKS)
		thread_write(process, thread, fd, commands[below(5)]);
	else if ((file->flags & O_ACCMODE) == O_WRONLY || ((file->flags & O_RDWR) && below(2)))
		thread_write(process, thread, fd, ttls[below(4)]);
	else
		thread_read(process, thread, fd, true);
}

/* What a thread may do while another of its process waits. */
static void act_beside(struct process *process, struct thread *thread)
{
	int fd = descriptor(process, PLACES);

	if (fd >= 0 && below(2))
		process_close(process, fd);
	else if (fd >= 0 && !process->fds[fd]->dead)
		thread_poll(process, thread, fd);
}

static void act_lease(struct process *process, struct thread *thread)
{
	char text[TEXT];

	snprintf(text, sizeof(text), "%s", name());
	strcat(text, below(4) ? "" : "@owner=x");
	switch (below(6)) {
	case 0:
	case 1:
	case 2: thread_open(process, thread, AT_LEASES, text, O_WRONLY | O_CREAT | O_TRUNC); break;
	case 3: thread_open(process, thread, AT_LEASES, text, O_WRONLY | O_APPEND); break;
	case 4: thread_touch(process, thread, text); break;
	default: thread_unlink(process, thread, AT_LEASES, text);
	}
}

/* Returns one of the last three grants, or NULL. */
static const struct hold *recent_hold(void)
{
	const struct judge *judge = &world->judge;

	return judge->n_holds ? &judge->holds[judge->n_holds - 1 - below(judge->n_holds) % 3]
			      : NULL;
}

/* Ends the cooldown of a recent grant, or renews or removes its lease. */
static void act_job(struct process *process, struct thread *thread)
{
	const struct hold *hold = recent_hold();
	char text[TEXT];

	if (hold && hold->wish.every_ms && below(2)) {
		snprintf(text, sizeof(text), "%s@cooldown=%llu", hold->wish.names[0],
			(unsigned long long)hold->token);
		thread_unlink(process, thread, AT_LOCKS, text);
		return;
	}
	if (!hold || !hold->lease) {
		act_lease(process, thread);
		return;
	}
	snprintf(text, sizeof(text), "%s@owner=%s", hold->wish.names[below(hold->wish.n_names)],
		hold->wish.owner);
	if (specs_are_for_pools() && below(2))
		thread_unlink(process, thread, AT_LEASES,
			strcat(text, below(2) ? ",exit=7" : ",signal=2"));
	else if (below(4))
		thread_unlink(process, thread, AT_LEASES, text);
	else
		thread_touch(process, thread, text);
}

static void act_freeze(struct process *process, struct thread *thread)
{
	const char *what = below(5) ? name() : "@all";

	if (below(3))
		thread_open(process, thread, AT_FREEZES, what, O_WRONLY | O_CREAT | O_TRUNC);
	else
		thread_unlink(process, thread, AT_FREEZES, what);
}

static void act_look(struct process *process, struct thread *thread)
{
	if (below(3))
		thread_open(process, thread, AT_ROOT, "audit", O_RDONLY);
	else if (below(3))
		thread_open(process, thread, AT_STATUS, below(2) ? "a.json" : "b.json", O_RDONLY);
	else
		thread_open(process, thread, AT_ROOT, "status.json", O_RDONLY);
}

/* Breaks a hold: one that there is, mostly. */
static void act_break(struct process *process, struct thread *thread)
{
	const struct judge *judge = &world->judge;
	char text[TEXT];

	if (judge->n_holds == 0 || below(4) == 0) {
		thread_unlink(process, thread, AT_LOCKS, name());
		return;
	}
	const struct hold *hold = recent_hold();

	snprintf(text, sizeof(text), "%s@token=%llu", hold->wish.names[0],
		(unsigned long long)hold->token);
	thread_unlink(process, thread, AT_LOCKS, text);
}

/* Whether another thread of the process is in a call that changes something: the log says which
 * process did what, not which thread. */
static bool sibling_busy(const struct process *process, const struct thread *thread)
{
	for (unsigned t = 0; t < process->n_threads; t++)
		if (&process->threads[t] != thread && process->threads[t].request &&
			process->threads[t].op != OP_READ && process->threads[t].op != OP_POLL)
			return true;
	return false;
}

static void begins(void)
{
	const uint32_t uid = below(3) ? 1000 : below(2) ? 1001 : 0;
	/* Few others may freeze, pass or declare. */
	const bool root = (labels_are_used() || named_is_used()) && below(2);

	process_fork(NULL,
		root                     ? 0
			: fair_is_used() ? (uint32_t[]){0, 1000, 1001}[below(3)]
					 : uid,
		below(6) ? 1 : 2);
}

static void act_call(void)
{
	struct process *process;
	struct thread *thread = somebody(&process);
	uint32_t what = below(100);

	if (!thread)
		begins();
	else if (sibling_busy(process, thread))
		act_beside(process, thread);
	else if (views_act(process, thread) || labels_act(process, thread) ||
		trouble_act(process, thread) || records_act(process, thread) ||
		named_act(process, thread) || fair_act(process, thread))
		return;
	else if (tree_is_busy() && below(2))
		tree_act(process, thread);
	else if (what < (specs_are_for_pools() ? 30 : 45))
		act_open(process, thread);
	else if (specs_are_for_jobs() && what >= (specs_are_for_pools() ? 80 : 68) && what < 86)
		act_job(process, thread);
	else if (what < 80)
		act_use(process, thread);
	else if (what < 86)
		act_lease(process, thread);
	else if (what < 91)
		act_freeze(process, thread);
	else if (what < 96)
		act_look(process, thread);
	else
		act_break(process, thread);
}

/* Interrupts or kills a process that waits for a lock or a lease. Returns false if there is none. */
static bool act_on_waiter(void)
{
	const uint32_t count = world->kernel.n_requests, from = below(REQUESTS);

	for (uint32_t i = 0; i < count; i++) {
		struct request *request = &world->kernel.requests[(from + i) % count];

		if (!request->used || !request->waits || request->process->dying)
			continue;
		if (below(2)) {
			process_end_by(request->process, SIGKILL);
		} else {
			say("%d: gets a signal", request->process->pid);
			kernel_interrupt(request, false);
		}
		return true;
	}
	return false;
}

/* Somebody begins, ends, or gets a signal. */
static void act_process(void)
{
	struct process *process = &world->people[below(PEOPLE)];
	struct thread *thread = &process->threads[below(THREADS)];

	if (specs_are_for_jobs() && below(2) && act_on_waiter())
		return;
	if (!process->alive || process->dying) {
		begins();
	} else if (below(4) == 0) {
		process_fork(process, process->uid, 1);
	} else if (thread->request && below(2)) {
		say("%d: gets a signal", process->pid);
		kernel_interrupt(thread->request, false);
	} else if (below(2)) {
		process_end_by(process, below(2) ? SIGKILL : 0);
	}
}

static void act_time(void)
{
	static const uint64_t spans_ms[] = {1, 1, 5, 20, 20, 60, 100, 300, 1100};
	uint64_t ms = spans_ms[below(9)];

	say("%llu ms pass", (unsigned long long)ms);
	time_pass(ms * MS);
	if (below(12) == 0) {
		world->wall_ns += below(2) ? 7200000 * (int64_t)MS : -3600000 * (int64_t)MS;
		say("the clock on the wall is set");
	} else if (below(20) == 0 && !world->busy) {
		world->boot_ns += 30000 * MS;
		world->wall_ns += 30000 * (int64_t)MS;
		say("the machine sleeps for 30 s");
	}
}

/* The disk fails, or is mended. */
static void act_disk(void)
{
	struct disk_faults *faults = &world->faults;

	if (faults->full || faults->sync_bad) {
		*faults = (struct disk_faults){
			.filled = faults->filled, .no_renames = faults->no_renames};
		say("the disk is well again");
	} else if (below(3) == 0) {
		faults->short_writes = 3;
		say("the disk takes less than it is given");
	} else if (below(2)) {
		faults->full = true;
		say("the disk is full");
	} else {
		faults->sync_bad = true;
		say("the disk fails to sync");
	}
	world->records.owing |= disk_is_failing();
}

void act(void)
{
	struct dice dice = dice_of(world->seed, 0, 96);
	uint32_t what = below(100);

	if (named_prepare() || fair_prepare())
		return;
	if (records_want_disk())
		act_disk();
	else if (what < 64)
		act_call();
	else if (what < 76)
		act_process();
	else if (what < 94)
		act_time();
	else if (what < 97 && dice_once(&dice, specs_are_for_jobs() ? 2 : 4))
		act_disk();
	else
		kernel_forget();
}
