/* Checks the order of the grants of fair names. See fair.h. */
#include <string.h>

#include "entry.h"
#include "fair.h"
#include "judge.h"
#include "story.h"

bool wish_is_fair(const struct wish *wish)
{
	return fair_is_used() && strchr("tu", *wish->names[0]);
}

/* Returns how many slots of its name a user held before `grant`. */
static unsigned slots_held(uint32_t uid, const struct hold *grant)
{
	unsigned held = 0;

	for (unsigned i = 0; i < world->judge.n_holds; i++) {
		const struct hold *hold = &world->judge.holds[i];

		if (hold != grant && !hold->ended && hold->uid == uid &&
			same_names(&hold->wish, &grant->wish))
			held += hold->wish.take;
	}
	return held;
}

/* Returns why `other` should have been granted before `request`, or NULL. */
static const char *precedence(
	const struct request *other, const struct request *request, const struct hold *hold)
{
	const uint32_t uid = other->wish.uid;

	if (request->process->may_be_first)
		return NULL;
	if (other->first)
		return "was put first";
	if (uid == hold->uid)
		return other->order < request->order && !request->returning
			? "is its user's earlier one"
			: NULL;
	if (slots_held(uid, hold) < slots_held(hold->uid, hold))
		return "is of a user who holds less";
	if (other->turn_life == world->lives && other->turn_after == hold->uid)
		return "has the turn";
	return NULL;
}

void fair_granted(const struct request *request, const struct hold *hold,
	bool (*waits)(const struct request *other))
{
	for (size_t i = 0; i < world->kernel.n_requests; i++) {
		struct request *other = &world->kernel.requests[i];

		if (!other->used || !other->waits || other->granted || other == request ||
			!same_names(&other->wish, &hold->wish))
			continue;
		const bool queued = other->settled && !other->returning && waits(other);
		const char *why = queued ? precedence(other, request, hold) : NULL;

		if (why)
			fail("the %s has passed request %llu, which %s", hold_shown(hold),
				(unsigned long long)other->order, why);
		/* At the mutex, this user's next request joins behind it. A new server forgets that. */
		other->turn_life = queued && hold->wish.slots == 1 ? world->lives : 0;
		other->turn_after = hold->uid;
	}
}

void steering_logged(const struct log_entry *entry, struct request *waiter)
{
	const bool first = strcmp(entry->event, "first") == 0;

	if (waiter && !(first ? waiter->process->may_be_first : waiter->process->may_be_cancelled))
		fail("the log has '%s' for %d, but nobody asked for that", entry->event,
			entry->pid);
	if (waiter && first)
		waiter->first = true;
	else if (waiter)
		waiter->refused_seq = entry->seq;
	if (!first)
		call_logged(entry->by_pid, OP_UNLINK, AT_LOCKS, entry->seq);
}
