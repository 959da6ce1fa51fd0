/* See wait.h. */
#include "wait.h"

#include <sys/param.h>

#include "daemon.h"
#include "fs/system/clock.h"
#include "fs/system/proc/process.h"
#include "fs/system/users.h"
#include "request.h"

uint32_t wait_enter(struct daemon *daemon)
{
	return daemon->call.requeued ? daemon->call.requeued
				     : carry_wait_add(&daemon->carry, daemon->call.unique);
}

/* Returns carry_wait::since_ns for a queued request: the time `queued_ns`, with flags in its lowest bits. `came_ns`
 * is when the request arrived. If `queued_ns` is earlier, the request has got an old place back, and CARRY_CAME_BACK
 * is set. */
static uint64_t wait_since(uint64_t queued_ns, uint64_t came_ns)
{
	const bool back = (queued_ns & ~CARRY_MARKS) < (came_ns & ~CARRY_MARKS);

	return (queued_ns & ~CARRY_MARKS) | (came_ns & CARRY_MARKS) | CARRY_WAITS |
		(back ? CARRY_CAME_BACK : 0);
}

/* Returns the time stamp for a request that arrives now. Each stamp is higher than the last, even with a coarse
 * clock, since the next server orders the queues by these stamps. */
static uint64_t wait_stamp(struct daemon *daemon, uint64_t now_ns)
{
	daemon->came_ns = MAX(now_ns & ~CARRY_MARKS, daemon->came_ns + CARRY_MARKS + 1);
	return daemon->came_ns;
}

/* Returns the record that wait_pause() made when thread `tid` was interrupted in a wait for `inode`, or NULL if
 * there is none. */
static struct carry_pause *wait_pause_of(struct daemon *daemon, int32_t tid, uint64_t inode)
{
	struct carry_pause *pause;
	const uint64_t until_ns = daemon->carry.head->paused_until_ns;

	if (until_ns == 0 || until_ns < clock_mono_coarse()) /* all pauses have expired */
		return NULL;
	pause = carry_pause_of(&daemon->carry, tid);
	return pause->until_ns && pause->tid == tid && pause->inode == inode ? pause : NULL;
}

/* Returns the time stamp (see wait_stamp()) that matches a request's place in its queue. The engine knows only the
 * plain clock time, `queued_ns`. A thread that got its place back after an interrupt keeps its old stamp. */
static uint64_t wait_place(const struct carry_wait *entry, const struct carry_pause *pause,
	uint64_t queued_ns, uint64_t now_ns)
{
	if (pause && pause->since_ns >= (queued_ns & ~CARRY_MARKS))
		return pause->since_ns;
	return queued_ns < now_ns ? queued_ns : entry->since_ns;
}

void wait_note_first(struct daemon *daemon, uint64_t claim)
{
	struct carry_head *head = daemon->carry.head;
	uint64_t before = claim - 1; /* the first waiter after this id is the claim itself */

	if (!engine_waits(daemon->host.engine, claim))
		return;
	const struct request *request = engine_waiter_after(daemon->host.engine, &before);
	const uint64_t unique = request->type->unique(daemon, request);

	for (uint64_t i = 1; i < head->n_waits; i++) {
		if (daemon->carry.waits[i].unique != unique)
			continue;
		head->firsts[head->n_firsts % CARRY_FIRSTS] =
			daemon->carry.waits[i].since_ns & ~CARRY_MARKS;
		in_this_order();
		head->n_firsts++;
	}
}

/* Returns true if the wait with this stamp was put first. No two waits have the same stamp, and it outlasts an interrupt. */
static bool wait_is_first(const struct carry_head *head, uint64_t since_ns)
{
	for (uint64_t i = 0; i < MIN(head->n_firsts, CARRY_FIRSTS); i++)
		if (head->firsts[i] == (since_ns & ~CARRY_MARKS))
			return !(since_ns & CARRY_ON_FILE);
	return false;
}

bool wait_ask(struct daemon *daemon, uint32_t wait, uint64_t inode, struct event *event)
{
	struct carry_wait *entry = &daemon->carry.waits[wait];
	const bool again = entry->since_ns & CARRY_WAITS;
	const struct now now = clock_now();

	event->kind = again                 ? EVENT_REQUEUE
		: event->hold == HOLD_LEASE ? EVENT_LEASE_TAKE
					    : EVENT_ACQUIRE;
	event->since_ns = entry->since_ns;
	event->first = again && wait_is_first(daemon->carry.head, entry->since_ns);
	event->now = now;
	if (!again)
		entry->since_ns =
			wait_stamp(daemon, now.mono_ns) | (event->locker.file ? CARRY_ON_FILE : 0);
	host_step(&daemon->host, event);
	const uint64_t queued_ns = engine_queued_ns(daemon->host.engine, event->id);
	struct carry_pause *pause = again ? NULL : wait_pause_of(daemon, event->who.tid, inode);

	if (queued_ns)
		entry->since_ns = wait_since(
			wait_place(entry, pause, queued_ns, now.mono_ns), entry->since_ns);
	if (pause) /* the thread is back, so its pause is over */
		pause->until_ns = 0;
	return queued_ns != 0;
}

const struct carry_pause *wait_pause(
	struct daemon *daemon, uint32_t wait, uint64_t inode, enum mode mode, fuse_req_t req)
{
	const struct fuse_ctx *ctx = fuse_req_ctx(req);
	struct carry_pause *pause = carry_pause_of(&daemon->carry, ctx->pid);
	struct process *process = process_get(ctx->pid);

	if (!process)
		return NULL;
	daemon->carry.head->paused[(pause - daemon->carry.pauses) / CARRY_PAUSES_NEAR] = true;
	pause->until_ns = 0; /* invalidate the entry, which another thread may have used */
	in_this_order();
	*pause = (struct carry_pause){.inode = inode,
		.since_ns = daemon->carry.waits[wait].since_ns,
		.start_ns = process_id(process).start_ns,
		.pid = process_id(process).pid,
		.tid = ctx->pid,
		.uid = ctx->uid,
		.shared = mode == MODE_SHARED};
	in_this_order(); /* the entry must be complete before until_ns makes it valid */
	pause->until_ns = clock_mono() + GRACE_MS * 1000000ULL;
	daemon->carry.head->paused_until_ns = pause->until_ns;
	process_put(process);
	return pause;
}

struct event wait_paused_event(struct daemon *daemon, const struct carry_pause *pause)
{
	return (struct event){.kind = EVENT_REQUEUE,
		.id = daemon->next_id++,
		.since_ns = pause->since_ns,
		.until_ns = pause->until_ns,
		.first = wait_is_first(daemon->carry.head, pause->since_ns),
		.who = {.process = {.pid = pause->pid, .start_ns = pause->start_ns},
			.tid = pause->tid,
			.uid = pause->uid,
			.owner = user_name(pause->uid)}};
}
