/* Checks the queues of locks: which waiter may be granted, which may be replaced by a newer request, and which must keep
 * waiting. Also checks slot numbers. See judge.h. */
#include <stdio.h>
#include <string.h>

#include "entry.h"
#include "fair.h"
#include "judge.h"
#include "named.h"
#include "story.h"

/* Returns the request that a line answers, or NULL if it is gone. A process makes one at a time. */
static struct request *request_of(const struct log_entry *entry)
{
	for (size_t i = 0; i < world->kernel.n_requests; i++) {
		struct request *request = &world->kernel.requests[i];

		if (request->used && request->waits && !request->granted &&
			request->process->pid == entry->pid &&
			(same_names(&request->wish, &entry->wish) ||
				wish_answered_by(&request->wish, &entry->wish)))
			return request;
	}
	return NULL;
}

/* Whether the request had been refused or interrupted by then, and came again because its server died before it said so. */
static bool was_refused(const struct request *request, const struct hold *other)
{
	const bool tried_before = request->wish.try && request->sent_ns < world->revived_ns;
	const uint64_t timeout_ms = tried_before ? 0 : request->wish.timeout_ms;

	return (request->refused_seq && request->refused_seq < other->seq) ||
		(request->renewed_seq && request->renewed_seq < other->seq) ||
		(request->paused_seq && request->paused_seq < other->seq) ||
		(timeout_ms != NONE &&
			other->since_ns >= request->thread->began_ns + timeout_ms * MS);
}

/* Returns true if a limit may have refused the request in a server that died before its answer. Repeated denials share a line
 * for a second, so the log need not show that. */
static bool may_have_hit_limit(const struct request *request, const struct hold *other)
{
	const uint64_t limited_ns = world->judge.limited_ns;

	return request->sent_ns < world->revived_ns && other->since_ns < world->revived_ns &&
		limited_ns && limited_ns + 1000 * MS >= other->since_ns;
}

/* First come, first served: nobody who came later may have been granted what this one waited for. */
static void order_check(const struct request *request, const struct hold *hold)
{
	for (unsigned i = 0; i < world->judge.n_holds; i++) {
		const struct hold *other = &world->judge.holds[i];

		if (other != hold && other->mount_id == hold->mount_id &&
			other->order > request->order &&
			wishes_clash(&other->wish, &request->wish) &&
			!was_refused(request, other) && !may_have_hit_limit(request, other) &&
			!was_cooling(&request->wish, other->seq) &&
			!may_overtake(&other->wish, &request->wish, other->seq))
			fail("request %llu was overtaken: the %s answers request %llu",
				(unsigned long long)request->order, hold_shown(other),
				(unsigned long long)other->order);
	}
}

/* Returns true if a hold has the terms that were asked for. */
static bool is_as_asked(const struct hold *hold, const struct wish *wish)
{
	return wish_answered_by(wish, &hold->wish) && wish->lease == hold->lease &&
		wish->every_ms == hold->wish.every_ms && same_label(wish->uid, wish, hold) &&
		(!hold->wish.ignore[0] || strcmp(wish->ignore, hold->wish.ignore) == 0) &&
		(wish->ttl_ms == NONE || wish->ttl_ms == hold->term.ttl_ms);
}

/* Returns true if a lease or a guard's hold on one of these names was broken within `ms`. Only the server that saw the break
 * of a hold knows that its close ends the wait. */
static bool is_dying(const struct hold *hold, const struct wish *wish, uint64_t ms)
{
	return hold->broken_life && world->mono_ns <= hold->ended_ns + ms * MS &&
		(hold->lease || !hold->released || hold->broken_life != world->lives ||
			hold->mount_id != world->kernel.mount_id) &&
		wishes_meet(&hold->wish, wish);
}

bool dying_bars(const struct wish *wish)
{
	for (unsigned i = 0; i < world->judge.n_holds; i++)
		if (is_dying(&world->judge.holds[i], wish, 1000))
			return true;
	return false;
}

/* Returns true if this server must know of the wait. The next one has it from the date of the line, unless a checkpoint follows. */
static bool wait_is_known(const struct hold *hold)
{
	const int64_t since_ms = world->wall_ns / (int64_t)MS - hold->broken_wall_ms;

	if (hold->broken_boot != world->boots)
		return false;
	return hold->broken_life == world->lives ||
		(hold->broken_life + 1 == world->lives && hold->broken_wall_ms && since_ms >= 0 &&
			since_ms < 900);
}

/* A failing log may have the line of the break late. */
static void dying_check(const struct hold *hold)
{
	for (unsigned i = 0; i < world->judge.n_holds && !world->judge.failed_ns; i++) {
		const struct hold *other = &world->judge.holds[i];
		const bool may_run =
			other->lease || (other->claimed && !other->released && !other->wish.bind);

		if (may_run && is_dying(other, &hold->wish, 900) && wait_is_known(other) &&
			wishes_clash(&other->wish, &hold->wish))
			fail("the %s was granted while a guard may still kill its job",
				hold_shown(hold));
	}
}

/* Returns true if nothing can have ended the wait of a request when the last hold was granted. Repeated denials share a line, so
 * the log need not show them. That lasts a second, and then until the server gets to that timer, so at most until it rests. */
static bool surely_waits(const struct request *other)
{
	const struct judge *judge = &world->judge;
	const struct thread *thread = other->thread;
	const uint64_t denied_ns =
		judge->limited_ns > judge->deadlock_ns ? judge->limited_ns : judge->deadlock_ns;

	return !other->wish.try && !other->interrupted &&
		!was_refused(other, &judge->holds[judge->n_holds - 1]) && !thread->outdated &&
		(other->wish.frozen_wait || !thread->was_frozen) && !thread->was_forbidden &&
		!log_failed(thread->asked_ns) &&
		!(denied_ns && denied_ns + 1000 * MS >= judge->rested_ns);
}

static bool surely_precedes(const struct request *other, const struct request *request)
{
	return other->order < request->order && surely_waits(other);
}

void queue_granted(const struct log_entry *entry, struct hold *hold)
{
	struct request *request = request_of(entry);

	dying_check(hold);
	if (!request && hold->lease && !world->judge.power_lost)
		fail("the %s was granted, but its request has ended", hold_shown(hold));
	if (!request)
		return;
	if (!is_as_asked(hold, &request->wish))
		fail("%d asked for %s and was granted other terms", entry->pid,
			request->thread->text);
	if (hold->lease && request->withdrawn && !request->resent)
		fail("the %s was granted after its request was interrupted", hold_shown(hold));
	named_granted(request, hold, surely_precedes);
	request->granted = true;
	request->thread->logged_seq = entry->seq;
	hold->order = request->returning ? 0 : request->order;
	if (wish_is_fair(&hold->wish))
		fair_granted(request, hold, surely_waits);
	else
		order_check(request, hold);
}

void queue_steered(const struct log_entry *entry)
{
	steering_logged(entry, request_of(entry));
}

void queue_denied(const struct log_entry *entry)
{
	struct request *request = request_of(entry);

	if (strcmp(entry->reason, "limit") == 0)
		world->judge.limited_ns = world->mono_ns;
	if (strcmp(entry->reason, "deadlock") == 0)
		world->judge.deadlock_ns = world->mono_ns;
	if (request)
		request->refused_seq = entry->seq;
}

void judge_interrupted(struct request *request)
{
	if (!request->paused_seq)
		request->paused_seq = world->judge.seq;
	for (size_t i = 0; i < world->kernel.n_requests; i++) {
		const struct request *other = &world->kernel.requests[i];

		if (other->used && other->sent && (!other->settled || other->interrupted) &&
			other != request)
			return;
	}
	request->withdrawn = request->settled && !world->judge.behind && holds_bar(&request->wish);
}

/* Returns true if the later of two such wishes supersedes the earlier. */
static bool are_rivals(const struct wish *a, const struct wish *b)
{
	return a->latest && b->latest && a->uid == b->uid && same_names(a, b);
}

void latest_asked(const struct request *request)
{
	for (size_t i = 0; request->wish.latest && i < PEOPLE; i++)
		for (unsigned t = 0; t < world->people[i].n_threads; t++) {
			struct thread *thread = &world->people[i].threads[t];
			const struct request *other = thread->request;

			/* An interrupted thread may be in another call before it comes back. */
			if (thread != request->thread)
				thread->outdated |= thread->interrupted ||
					(other && other->waits &&
						are_rivals(&other->wish, &request->wish));
			else /* that call may supersede its own earlier one */
				thread->outdated |= thread->interrupted;
		}
}

static bool may_be_earlier(const struct request *other, const struct request *request)
{
	return other->order < request->order || other->returning || other->renewed_seq ||
		request->renewed_seq;
}

/* Returns true if a waiter may hold back another. */
static bool is_ahead(const struct request *other, const struct request *request)
{
	/* At a fair name any waiter may be ahead. One that fits does not go on waiting. */
	if (wish_is_fair(&request->wish))
		return wishes_clash(&other->wish, &request->wish) && holds_bar(&other->wish);
	return may_be_earlier(other, request) && wishes_clash(&other->wish, &request->wish) &&
		!may_overtake(&request->wish, &other->wish, NONE) &&
		(other->wish.retry_ms || !cooldowns_bar(&other->wish, NONE));
}

void waiter_rests(const struct request *request)
{
	const struct wish *wish = &request->wish;
	bool barred = holds_bar(wish) || freezes_bar(wish) || cooldowns_bar(wish, NONE) ||
		dying_bars(wish) || named_bars(request, may_be_earlier);

	for (size_t i = 0; i < world->kernel.n_requests; i++) {
		const struct request *other = &world->kernel.requests[i];

		if (!other->used || !other->waits || other == request)
			continue;
		if (other->sent && are_rivals(&other->wish, wish))
			fail("%d and %d both wait for %s with latest", request->process->pid,
				other->process->pid, wish->names[0]);
		barred |= is_ahead(other, request);
	}
	if (!barred)
		fail("%d waits for %s, and nothing is in its way", request->process->pid,
			request->thread->text);
	for (unsigned i = 0; i < world->judge.n_holds; i++)
		if (!world->judge.holds[i].ended && may_reenter(wish, &world->judge.holds[i]))
			fail("%d waits for %s, but its label has that lease", request->process->pid,
				request->thread->text);
}

/* Returns the lowest number that no holder of this name has. */
static unsigned slot_lowest(const char *name)
{
	unsigned taken = 0, slot = 0;

	for (unsigned i = 0; i < world->judge.n_holds; i++) {
		const struct hold *other = &world->judge.holds[i];
		const int at = wish_index(&other->wish, name);

		if (!other->ended && at >= 0)
			taken |= other->slots[at];
	}
	while (taken >> slot & 1)
		slot++;
	return slot;
}

void slots_granted(const struct log_entry *entry, struct hold *hold)
{
	const struct wish *wish = &hold->wish;

	if (entry->n_slots != (wish->slots > 1 ? wish->n_names * wish->take : 0)) {
		fail("the %s has %u slot numbers", hold_shown(hold), entry->n_slots);
		return;
	}
	for (unsigned i = 0; i < entry->n_slots; i++) {
		const char *name = wish->names[i / wish->take];
		const unsigned lowest = slot_lowest(name);

		hold->slots[i / wish->take] |= 1U << lowest;
		if (entry->slots[i] != lowest)
			fail("the %s has slot %u at %s, but the lowest free one is %u",
				hold_shown(hold), entry->slots[i], name, lowest);
	}
}

void slot_read(const struct process *process, const struct hold *hold, const char *data, size_t len)
{
	const bool list = hold->wish.n_names * hold->wish.take > 1;
	char text[TEXT];
	int at = sprintf(text, list ? "\"slot_list\":[" : "\"slot\":");

	named_read(process, hold, data, len);
	if (hold->wish.slots == 1 || hold->ended || log_failed(0))
		return;
	for (unsigned i = 0; i < hold->wish.n_names; i++)
		for (unsigned slot = 0; slot < hold->wish.slots; slot++)
			if (hold->slots[i] >> slot & 1)
				at += sprintf(text + at, "%u,", slot);
	text[at - 1] = list ? ']' : ',';
	if (!memmem(data, len, text, (size_t)at))
		fail("%d has %s of the %s and reads other slots", process->pid, text,
			hold_shown(hold));
}
