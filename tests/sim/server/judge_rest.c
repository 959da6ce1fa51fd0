/* See judge.h: the moments of rest, and the end. */
#include <linux/fuse.h>
#include <string.h>

#include "judge.h"
#include "named.h"
#include "people.h"
#include "records.h"
#include "story.h"
#include "trouble.h"

#define UNSEEN_NS (5000 * MS)
#define DOUBT_NS (12000 * MS)
#define AWAIT_NS (1001 * MS) /* a server's first second */
#define NOTICE_NS (11 * MS)  /* until it fails a request that waited in vain */
#define PAUSE_NS (13 * MS)   /* between two slices of a search */
#define CHAIN_MAX 2          /* the longest chain of groups in specs.c: a+b and b+d */

#define EXTENSION_NS (20000 * MS) /* the most that is added to the first second */

/* Returns the end of the server's first second. The time in which the server was busy is added to it. */
static uint64_t first_second_end(void)
{
	const struct judge *judge = &world->judge;

	return judge->first_rest_ns + AWAIT_NS +
		(judge->busy_ns < EXTENSION_NS ? judge->busy_ns : EXTENSION_NS);
}

/* Returns true if a search of processes has no result yet, or has only just got it. */
static bool is_searching(void)
{
	return world->sliced_ns && world->mono_ns <= world->sliced_ns + PAUSE_NS + NOTICE_NS;
}

/* Returns true if the process still has a descriptor of this hold of an earlier mount. */
static bool has_descriptor(const struct process *process, const struct hold *hold)
{
	for (int i = 0; process && process->alive && i < FDS; i++)
		if (process->fds[i] && process->fds[i]->hold == hold)
			return true;
	return false;
}

/* Returns true if the server may keep a hold of an earlier mount only for its outcome, or has just ended it. The same holds
 * while the server searches for a hold that its opener no longer has. */
static bool is_vacant(const struct hold *hold)
{
	const struct process *process = process_of(hold->pid);
	const uint64_t until_ns = hold->ended ? hold->ended_ns + NOTICE_NS : first_second_end();

	if (hold->lease || hold->mount_id == world->kernel.mount_id)
		return false;
	if (is_searching() && !has_descriptor(process, hold))
		return true;
	return (hold->released || (hold->wish.bind && (!process || !process->alive))) &&
		world->mono_ns <= until_ns;
}

static bool meets_vacancy(const struct wish *wish)
{
	for (unsigned i = 0; i < world->judge.n_holds; i++)
		if (is_vacant(&world->judge.holds[i]) &&
			wishes_meet(&world->judge.holds[i].wish, wish))
			return true;
	return dying_bars(wish);
}

/* Returns true if a request may outlast its time: it meets such a hold, itself or through a chain of at most `groups` groups. */
static bool awaits_vacancy(const struct request *request, unsigned groups)
{
	for (size_t i = 0; groups > 0 && i < world->kernel.n_requests; i++) {
		const struct request *other = &world->kernel.requests[i];

		if (other->used && other->waits && other != request && other->wish.n_names > 1 &&
			wishes_meet(&other->wish, &request->wish) &&
			awaits_vacancy(other, groups - 1))
			return true;
	}
	return meets_vacancy(&request->wish);
}

/* The server notices a moment later that a request has no such reason any more. */
static bool may_outlast(struct request *request)
{
	if (awaits_vacancy(request, CHAIN_MAX))
		request->spared_ns = NONE;
	else if (request->spared_ns == NONE)
		request->spared_ns = world->mono_ns + NOTICE_NS;
	return world->mono_ns <= request->spared_ns;
}

static void rest_of_request(struct request *request)
{
	const struct thread *thread = request->thread;

	if (!request->used || !request->sent)
		return;
	if (!request->settled)
		request->settled_ns = world->mono_ns;
	request->settled = true;
	if (request->interrupted)
		fail("request %llu was interrupted and is not answered",
			(unsigned long long)request->order);
	const bool punctual = request->waits && !may_outlast(request);

	if (punctual && request->wish.try)
		fail("%d waits for %s, but did not ask to", request->process->pid, thread->text);
	if (request->waits) {
		waiter_rests(request);
		records_rest(request);
	}
	if (punctual && request->wish.timeout_ms != NONE &&
		world->mono_ns > request->settled_ns + request->wish.timeout_ms * MS + MS)
		fail("%d waits for %s longer than it asked for", request->process->pid,
			thread->text);
	if (request->waits && freezes_bar(&request->wish) && !request->wish.frozen_wait)
		fail("%d waits for %s, which is frozen", request->process->pid, thread->text);
	if (!request->waits &&
		!(request->opcode == FUSE_READ && thread &&
			strcmp(thread->file->text, "audit") == 0))
		fail("request %llu is not answered", (unsigned long long)request->order);
}

/* Returns true if a search of processes has broken off in this time, so that the server is right to keep a hold. */
static bool was_unsure(uint64_t within_ns)
{
	return world->unsure_ns && world->mono_ns < world->unsure_ns + within_ns;
}

/* After a restart it may take a while to see that nobody was told of a grant. */
static bool in_doubt(void)
{
	return world->revived_ns &&
		(world->mono_ns < world->revived_ns + DOUBT_NS || was_unsure(DOUBT_NS));
}

/* That the last descriptor of a mount which is gone was closed is seen a while later, and holds by one spec are
 * not told apart. */
static bool may_be_unseen(const struct hold *hold)
{
	if (hold->mount_id == world->kernel.mount_id)
		return false;
	for (size_t i = 0; i < world->n_files; i++)
		if (world->files[i].used && world->files[i].dead &&
			may_be_of(&world->files[i], hold))
			return true;
	return world->mono_ns < hold->released_ns + UNSEEN_NS || was_unsure(UNSEEN_NS);
}

static void rest_of_hold(const struct hold *hold)
{
	const uint64_t now_ns = hold->lease ? world->boot_ns : world->mono_ns;
	const uint64_t slack_ns = hold->term.by_wall ? 1500 * MS : MS;

	cooldown_rests(hold);
	if (hold->ended)
		return;
	if (hold->lease && hold->refused == world->lives)
		fail("the %s is held, but its request has failed", hold_shown(hold));
	if (hold->term.until_ns != NONE && now_ns > hold->term.until_ns + slack_ns &&
		!is_vacant(hold))
		fail("the %s is held beyond its time", hold_shown(hold));
	if (!hold->lease && hold->released && !may_be_unseen(hold) && !is_vacant(hold))
		fail("the %s is held, but its last descriptor is closed", hold_shown(hold));
	if (!hold->lease && !hold->claimed && !in_doubt() &&
		hold->mount_id == world->kernel.mount_id)
		fail("the %s is held, but nobody was told of it", hold_shown(hold));
}

/* Who sleeps in poll(2) must have been woken by what there is to see. */
static void rest_of_sleeper(const struct process *process, const struct thread *thread)
{
	const struct file *file = process->fds[thread->fd];

	if (!thread->sleeps || !file || file->dead)
		return;
	if (file->hold && file->hold->ended)
		fail("%d sleeps in poll, and its hold is lost", process->pid);
	if (strcmp(file->text, "audit") == 0 && file->seq && file->part_len == 0 &&
		file->seq < world->judge.seq)
		fail("%d sleeps in poll on audit, and there are more lines", process->pid);
	for (size_t i = 0; file->hold && i < world->kernel.n_requests; i++) {
		const struct request *request = &world->kernel.requests[i];

		if (request->used && request->waits && request->sent &&
			wishes_clash(&request->wish, &file->hold->wish) &&
			!cooldowns_bar(&request->wish, NONE))
			fail("%d sleeps in poll, and others wait for its hold", process->pid);
	}
}

void judge_rest(void)
{
	struct judge *judge = &world->judge;

	judge_log();
	if (judge->rested_life != world->lives) {
		judge->first_rest_ns = world->mono_ns;
		judge->busy_ns = 0;
	}
	judge->rested_life = world->lives;
	judge->rested_ns = world->mono_ns;
	judge->behind = false;
	if (log_failed(world->mono_ns) || !world->kernel.greeted)
		return;
	alarms_rest();
	for (size_t i = 0; i < world->kernel.n_requests; i++)
		rest_of_request(&world->kernel.requests[i]);
	for (unsigned i = 0; i < judge->n_holds; i++)
		rest_of_hold(&judge->holds[i]);
	for (unsigned i = 0; i < judge->n_freezes; i++)
		if (!judge->freezes[i].ended &&
			world->boot_ns > judge->freezes[i].term.until_ns +
					(judge->freezes[i].term.by_wall ? 1500 * MS : MS))
			fail("the freeze of %s lasts beyond its time", judge->freezes[i].name);
	for (size_t i = 0; i < PEOPLE; i++)
		for (unsigned t = 0; world->people[i].alive && t < world->people[i].n_threads; t++)
			rest_of_sleeper(&world->people[i], &world->people[i].threads[t]);
}

void judge_end(int code)
{
	judge_log();
	if (code != 0)
		fail("the server ended with the code %d: %s", code, world->told_by_server);
	else if (!world->judge.stopped)
		fail("the server ended and its log does not say so");
	for (unsigned i = 0; i < world->judge.n_holds; i++)
		if (!world->judge.holds[i].ended)
			fail("the %s is held at the end", hold_shown(&world->judge.holds[i]));
}
