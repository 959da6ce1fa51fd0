/* See waiting.h. */
#include "waiting.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "client/cluster.h"
#include "client/hold.h"
#include "base/duration.h"
#include "client/mount/caller.h"
#include "client/mount/mount.h"
#include "base/output.h"
#include "client/proc/process.h"
#include "base/str.h"
#include "client/mount/request.h"
#include "client/view/view.h"
#include "named.h"

/* Only the first FRONT waiters print a new notice when the holder changes, so that a long queue does not flood a
 * terminal. */
#define FRONT 3
#define QUIET_S 10 /* the least time between two notices */
/* After QUIET_S, how often the first FRONT waiters check for a new holder. */
#define LOOK_S 2
/* The other waiters pause one second longer between checks for every PLACES_PER_S waiters ahead of them. */
#define PLACES_PER_S 5
#define PAUSE_MAX_S 120

/* Removes the process `waiter`, and all waiters behind it, from the queue in `status`, because they do not block it.
 * Returns false if the queue does not have that pid, as happens in a container. */
static bool queue_cut(struct lock_view *status, pid_t waiter)
{
	struct party **at = &status->waiters;

	while (*at && ((*at)->by.pid != waiter || (*at)->by.remote))
		at = &(*at)->next;
	const bool found = *at != nullptr;

	*at = nullptr;
	lock_settle(status);
	return found;
}

/* Returns the waiter's place in the queue, such as ", with 2 ahead of you". `found` is the result of queue_cut(), which
 * must have run on `status`. Returns "" if the waiter was not found, or standard error is not a terminal. */
static const char *place_text(
	const struct waiting *waiting, const struct lock_view *status, bool found)
{
	const int ahead = status->ahead;

	if (!waiting->news || !found)
		return "";
	return ahead > 0 ? str(", with %d ahead of you", ahead) : ", with nobody ahead of you";
}

/* Returns true if a notice is due, and sets the pause until the next check. Each check reads the whole queue, so the
 * further back a waiter is, the less often it checks. That limits the load that a long queue causes. */
static bool news_update(struct waiting_news *news, const struct lock_view *status, bool found)
{
	const int ahead = status->ahead - !found;
	uint64_t holders = 0;

	view_each(holder, status, holders)
		holders = holders * 31 + (uint64_t)holder->token;
	const bool due = !news->told || (ahead < FRONT && holders != news->holders);

	if (due)
		*news = (struct waiting_news){.told = true, .holders = holders};
	if (ahead >= FRONT)
		news->pause_s = (unsigned)MIN(QUIET_S + ahead / PLACES_PER_S, PAUSE_MAX_S);
	else
		news->pause_s = due ? QUIET_S : LOOK_S;
	return due;
}

static bool list_has(const struct party *first, pid_t pid)
{
	view_each_in(item, first)
		if (item->by.pid == (int64_t)pid && !item->by.remote)
			return true;
	return false;
}

/* Returns true if the waiter has got the lock meanwhile. A lease of guard --grace is recognized by its owner label,
 * which is unique to one run. That also works in a container, where the pid differs. */
static bool is_granted(const struct lock_view *status, const struct request *request, pid_t waiter)
{
	view_each(holder, status, holders)
		if (party_has_grace(holder) && strcmp(holder->by.owner, request->owner) == 0)
			return true;
	return list_has(status->holders, waiter) && !list_has(status->waiters, waiter);
}

/* Returns true if guard would accept --under-lease with this request, and would then not wait for the user's own lease. It refuses
 * that flag beside --every, --latest and --overdue-after, and beside --grace and --no-fork, which both turn off the TTL. */
static bool fits_under_lease(const struct request *request, const struct party *lease)
{
	const bool refused = request->every_ms || request->latest || request->overdue_ms ||
		request->ttl_ms == DURATION_NONE;

	return !refused && !request->shared && !strchr(request->names, '+') &&
		holder_suits(lease, request);
}

/* Returns true if a pool with named slots has enough of them in service for a request, besides `used`. */
static bool pool_has_others(const struct lock_view *status, const struct request *request, int used)
{
	return named_is_pool(status) &&
		named_count(status).in_service - used >= MAX(1, (int64_t)request->take);
}

/* Prints "NAME is `text`; waiting". If the user's own lease is in the way, it also says how to release, renew or use that. */
static void notice_say(const struct waiting *waiting, const struct lock_view *status,
	const char *text, const char *place)
{
	const struct request *request = waiting->request;
	const char *name = status->name;
	struct caller caller;

	caller_find(&caller, waiting->mount, request->owner);
	const struct party *own = caller_lease(&caller, status);
	const bool harmless = own && waiting->deed == DEED_HOLD &&
		pool_has_others(status, request, named_slots_used(status, own));

	if (!own || harmless || (!*request->owner && host_is_other(waiting->mount, &own->by))) {
		say("%s is %s; waiting%s", name, text, place);
		return;
	}
	if (waiting->deed == DEED_LEASE && !request->reenter && *request->owner)
		say("%s is %s; waiting for the lease of your own label %s%s; "
		    "give each job a label of its own; only if this is a repeat of the job that took the lease, add --reenter",
			name, text, caller.owner, place);
	else if (waiting->deed == DEED_LEASE && !*request->owner)
		say("%s is %s; waiting for your own lease%s; if another run has taken it, give each its own --owner; "
		    "otherwise release it with:\t%s unlock %s",
			name, text, place, advice_lokt(), named_hold_name(own, name));
	else
		say("%s is %s; waiting for your own lease%s; release it with:\t%s unlock %s%s",
			name, text, place, advice_lokt(), named_hold_name(own, name),
			str_opt(" --owner ", request->owner));
	if (waiting->deed == DEED_HOLD && fits_under_lease(request, own))
		say("to run under that lease instead, give guard these flags: --under-lease --close --owner %s",
			own->by.owner);
}

/* Describes the lease that the waiter's label has in a pool with named slots, since that blocks a second one for any slot. */
static const char *own_lease_text(const struct waiting *waiting, const struct lock_view *status)
{
	struct caller caller;

	caller_find(&caller, waiting->mount, waiting->request->owner);
	const struct party *own = caller_lease(&caller, status);

	return own ? holder_text(own) : "";
}

/* Prints what keeps the waiter from getting the lock `name`, unless news_update() finds that the user needs no new notice.
 * Returns true if something blocks that lock, whether or not it has printed anything. */
static bool wait_say(const struct waiting *waiting, const char *name)
{
	struct lock_view *status = lock_status(waiting->mount, name);

	if (!status || is_granted(status, waiting->request, waiting->waiter)) {
		view_free(status);
		return false;
	}
	const bool found = queue_cut(status, waiting->waiter);

	named_note(waiting->mount, status);
	if (status->pool)
		queue_cut(status->pool, waiting->waiter);
	next_run_note(waiting->mount, status, waiting->request);
	const char *text = reason_text(status, waiting->request, EAGAIN);

	if (!*text && waiting->deed == DEED_LEASE && named_is_pool(status))
		text = own_lease_text(waiting, status);
	if (*text && (!waiting->news || news_update(waiting->news, status, found)))
		notice_say(waiting, status, text, place_text(waiting, status, found));
	view_free(status);
	return *text != '\0';
}

/* Returns true if the local process `pid` has the hold `holder`, because it took the lock and still has it open, or has
 * inherited it. */
static bool is_held_by(const struct party *holder, int64_t pid)
{
	const bool passed_on = holder->state == PARTY_INHERITED || holder->state == PARTY_UNSEEN;

	if (holder->by.remote || holder->state == PARTY_LEASE)
		return false;
	view_each(keeper, holder, keepers)
		if (keeper->value == pid)
			return true;
	return holder->kept_by == pid ||
		(!passed_on && holder->by.pid == pid && holder->start_ns == process_start_ns(pid));
}

/* Returns the nearest ancestor of the waiter that has the hold `holder`, or 0. */
static int64_t ancestor_of(const struct party *holder, pid_t waiter)
{
	int64_t pid = process_parent(waiter);

	while (pid > 0 && !is_held_by(holder, pid))
		pid = process_parent(pid);
	return MAX(pid, 0);
}

/* Returns the nearest ancestor of the waiter that holds the lock, or 0. In a pool with named slots the ancestors matter only if
 * they leave too few slots for the request. */
static int64_t ancestor_find(const struct lock_view *status, const struct waiting *waiting)
{
	int used = 0;

	view_each(holder, status, holders)
		if (named_is_pool(status) && ancestor_of(holder, waiting->waiter))
			used += named_slots_used(status, holder);
	if (named_is_pool(status) && (used == 0 || pool_has_others(status, waiting->request, used)))
		return 0;
	for (int64_t pid = process_parent(waiting->waiter); pid > 0; pid = process_parent(pid))
		view_each(holder, status, holders)
			if (is_held_by(holder, pid))
				return pid;
	return 0;
}

/* Prints a warning and returns true if an ancestor of the waiter holds the lock `name`, which may be a deadlock. The
 * mount detects this deadlock only if the waiter has inherited the ancestor's descriptor. */
static bool ancestor_say(const struct waiting *waiting, const char *name)
{
	struct lock_view *status = lock_status(waiting->mount, name);
	const int64_t ancestor = ancestor_find(status, waiting);
	const bool found = ancestor && queue_cut(status, waiting->waiter);

	if (ancestor)
		say("%s is %s; waiting%s, but this command's own ancestor (pid %" PRId64
		    ") holds the lock, and may be waiting for this command%s",
			name, obstacle_text(status), place_text(waiting, status, found), ancestor,
			waiting->deed == DEED_HOLD
				? "; guard --reenter runs under that hold, given the same mode and enough slots; " ADVICE_REENTERED
				: "");
	view_free(status);
	return ancestor != 0;
}

/* Calls `report` for the request's names, until it returns true for one. Returns false if it never does. */
static bool names_report(
	const struct waiting *waiting, bool (*report)(const struct waiting *, const char *))
{
	char list[REQUEST_ROOM], *rest = list;

	snprintf(list, sizeof(list), "%s", waiting->request->names);
	for (const char *name; (name = strsep(&rest, "+"));)
		if (report(waiting, name))
			return true;
	return false;
}

void waiting_say(const struct waiting *waiting)
{
	if (!names_report(waiting, ancestor_say) && !names_report(waiting, wait_say) &&
		waiting->news)
		waiting->news->pause_s = QUIET_S;
	cluster_warn_mount(waiting->mount);
}

void waiting_renew(const struct waiting *waiting)
{
	waiting->news->pause_s = QUIET_S;
	if (tcgetpgrp(STDERR_FILENO) == getpgrp())
		names_report(waiting, wait_say);
}
