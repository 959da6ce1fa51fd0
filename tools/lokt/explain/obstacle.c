/* See obstacle.h. */
#include "obstacle.h"

#include <errno.h>
#include <inttypes.h>
#include <string.h>

#include "base/prose.h"
#include "base/str.h"
#include "client/freeze.h"
#include "client/mount/request.h"
#include "client/view/view.h"
#include "cooldown.h"
#include "named.h"
#include "ranges.h"

/* Returns "ada (pid 4123)". */
static const char *claimant_text(const struct party *party)
{
	return str("%s (%s)", who_text(&party->by), process_text(party));
}

static const char *more_text(int count)
{
	return str_if(count > 1, " and %d more", count - 1);
}

const char *obstacle_text(const struct lock_view *status)
{
	const struct party *holder = status->holder;
	const char *wait = status->ahead > 1 ? "wait for it first" : "waits for it first";
	const bool has_room = holder->slots > status->used || holder->shared;

	if (!status->holders)
		return str_if(status->front, "free, but %s%s %s", claimant_text(status->front),
			more_text(status->ahead), wait);
	return str("%s%s%s%s", holder_text(holder), more_text(status->nholders),
		str_if(holder->slots > 1, ", %" PRId64 " of %" PRId64 " slots", status->used,
			holder->slots),
		str_if(status->ahead > 0 && has_room, "; %d %s", status->ahead, wait));
}

void removed_print(const struct lock_view *status, const char *indent)
{
	view_each(lock, status, removed)
		if (lock->holders)
			prose("%sa removed file of this name is still %s; that does not lock a new file\n",
				indent, obstacle_text(lock));
}

/* Describes the first process that lost the lock when this host's cluster session ended, and has not unlocked it yet.
 * The words follow "NAME is". Returns "" if there is no such process. */
static const char *lost_text(const struct lock_view *status)
{
	return str_if(status->lost,
		"in use on this host (%s lost it with the session and has not unlocked it)",
		process_text(status->lost));
}

void lost_print(const struct party *first, const char *indent)
{
	view_each_in(lost, first) {
		const int64_t waiting = lost->waiting;
		const char *part = *slots_text(lost) ? slots_text(lost) : ranges_text(lost);

		prose("%s%s%s lost its %slock on %s with the session and has not unlocked it; "
		      "this host keeps other %s out%s\n",
			indent, process_text(lost),
			lost->dead ? " (ended; another process has its descriptor)" : "",
			lost->shared ? "shared " : "", str_join(" of ", part, lost->name),
			lost->shared ? "writers" : "processes",
			str_if(waiting > 0, " (%" PRId64 " waiting)", waiting));
	}
}

const char *cycle_text(const struct event *event)
{
	const char *text = "";

	view_each(step, event, cycle) {
		const bool far = step->host_id != event->hold.by.host_id;

		text = str_join(", ", text,
			str("pid %" PRId64 "%s waits for %s", step->pid,
				far ? " on another host" : "", step->name));
	}
	return text;
}

static bool has_size(const struct request *request, int64_t slots)
{
	return (uint64_t)slots == (request->slots ? request->slots : 1);
}

/* Advises a request for several names, one of which is a pool with `slots` slots. Returns "" for a single name. */
static const char *group_size_text(const struct request *request, int64_t slots)
{
	return str_if(strchr(request->names, '+') && slots > 1,
		"a size applies to every name, so use --slots %" PRId64
		" only if all are such pools; "
		"otherwise take the other locks first, and the pool with a second command",
		slots);
}

/* Explains that the request's number of slots differs from the declared one, in words that follow "NAME is". Returns ""
 * if the numbers agree, or none is declared. */
static const char *size_text(const struct declaration *declared, const struct request *request)
{
	const int64_t slots = declared ? declared->slots : 0;
	const char *todo = str("to be its only holder, use --take %" PRId64, slots);

	if (!slots || has_size(request, slots))
		return "";
	if (request->shared)
		todo = "leave out --shared";
	else if (*group_size_text(request, slots))
		todo = group_size_text(request, slots);
	else if (request->slots > 1 || strchr(request->names, '+'))
		todo = str("use --slots %" PRId64, slots);
	return str("declared with %" PRId64 " slot%s%s, but you asked for %s; %s", slots,
		str_plural(slots), str_if(strchr(declared->name, '*'), " (as %s)", declared->name),
		request->shared ? "--shared" : str("%" PRIu64, request->slots ? request->slots : 1),
		todo);
}

/* Like size_text(), but compares the request with the number of slots that the lock's holder or first waiter uses. */
static const char *mismatch_text(const struct lock_view *lock, const struct request *request)
{
	const struct party *first = lock->holders ? lock->holder : lock->waiters;

	if (!first || has_size(request, first->slots))
		return "";
	const char *group = group_size_text(request, first->slots);

	if (first->slots > 1)
		return str("in use with --slots %" PRId64 ", as set by %s; %s", first->slots,
			claimant_text(first), *group ? group : "use the same value");
	return str("in use without --slots, as set by %s; leave it out", claimant_text(first));
}

/* Returns a text that says that a pool has some free slots, but fewer than `take`. Returns "" if that is not the
 * case. */
static const char *shortage_text(const struct lock_view *lock, uint64_t take)
{
	const int64_t left = lock->holders ? lock->holder->slots - lock->used : 0;

	return str_if(left > 0 && (uint64_t)left < take,
		"%" PRId64 " free is too few for --take %" PRIu64, left, take);
}

/* Returns the freeze to name as the obstacle to a request, or NULL. Of several, it returns the one that ends last. A
 * holder is named instead, unless the request was refused as frozen (EBUSY). If the request was refused as frozen or
 * has nothing else to wait for, the result may be a freeze that it asked to ignore: the user lacks the right to ignore
 * that freeze. */
static const struct freeze_view *freeze_blame(
	const struct lock_view *lock, const struct request *request, int err)
{
	const struct freeze_view *freeze = freezes_last(lock, request->ignore);
	const bool cooling = request->every_ms && lock->cooldown;
	const bool stopped =
		err == EBUSY || (request->thaw && !cooling && !strchr(request->names, '+'));

	if (err != EBUSY && lock->holders && !named_is_pool(lock))
		return NULL;
	return freeze || !stopped ? freeze : lock->freeze;
}

static const char *frozen_text(const struct freeze_view *freeze, const char *ignore)
{
	return str("%s%s", freeze_text(freeze, true),
		str_if(ignore && strcmp(freeze->label, ignore) == 0,
			"; you lack the right to ignore that freeze"));
}

const char *reason_text(const struct lock_view *status, const struct request *request, int err)
{
	const struct freeze_view *freeze = freeze_blame(status, request, err);
	const char *size = size_text(status->declared, request), *held = obstacle_text(status);
	const char *named = named_reason_text(status, request, err);

	if (*named)
		return named;
	if (err == EINVAL)
		return *size ? size : mismatch_text(status, request);
	if (freeze)
		return frozen_text(freeze, request->ignore);
	if (err == EBUSY)
		return "";
	if (named_is_pool(status))
		return lost_text(status);
	if (request->every_ms && status->cooldown)
		return str_join(
			", and ", status->holders ? held : "", cooldown_text(status->cooldown));
	if (!*held)
		return lost_text(status);
	return str_join("; ", held, shortage_text(status, request->take));
}
