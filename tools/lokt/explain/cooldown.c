/* See cooldown.h. This file predicts a job's next run by the daemon's rules, which are in core/rules/cooldown.c. */
#include "cooldown.h"

#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "base/duration.h"
#include "base/str.h"
#include "client/mount/mount.h"
#include "client/mount/request.h"
#include "client/view/view.h"
#include "core/base/spec.h"
#include "party.h"

/* What cooldown_covers() needs to find all the locks that share a cooldown. */
struct sources {
	const struct mount *mount;
	const struct lock_view *locks; /* all locks of the mount; NULL until they are needed */
	struct mount_view *read;       /* owns `locks` if they had to be read */
};

bool cooldown_allows_retry(const struct cooldown_view *cooldown)
{
	if (cooldown->ending.signal > 0 || cooldown->ending.exit > 0)
		return true;
	return cooldown->ending.exit < 0 && cooldown->attempt > 0;
}

/* Returns the time since the last run began. */
static int64_t run_age_ms(const struct cooldown_view *cooldown)
{
	const int64_t age_ms = cooldown->every_ms - MAX(cooldown->after_ms, 0) - cooldown->left_ms;

	return MAX(age_ms, 0);
}

/* Returns true if the locks that share this cooldown are exactly `names`, which are joined by '+'. */
static bool cooldown_covers(
	struct sources *sources, const struct cooldown_view *cooldown, const char *names)
{
	size_t sharing = 0;

	if (!sources->locks && !sources->read && (sources->read = mount_status(sources->mount)))
		sources->locks = sources->read->locks;
	view_each(lock, sources, locks) {
		if (!lock->cooldown || lock->cooldown->token != cooldown->token)
			continue;
		if (!names_have(names, lock->name))
			return false;
		sharing++;
	}
	return sharing == names_count(names);
}

/* Returns the time until a request for `names` can pass the cooldown. */
static int64_t next_run_ms(struct sources *sources, const struct cooldown_view *cooldown,
	const char *names, int64_t retry_ms)
{
	const int64_t left_ms = cooldown->left_ms;
	const int64_t due_ms = MAX(retry_ms - run_age_ms(cooldown), 0);
	const bool sooner = retry_ms > 0 && due_ms < left_ms && cooldown_allows_retry(cooldown);

	return sooner && cooldown_covers(sources, cooldown, names) ? due_ms : left_ms;
}

static void lock_note(
	struct sources *sources, struct lock_view *lock, const struct request *request)
{
	int64_t next_ms = INT64_MAX;

	if (!lock->cooldown)
		return;
	if (request)
		next_ms = next_run_ms(sources, lock->cooldown, request->names, request->retry_ms);
	view_each(waiter, lock, waiters) {
		if (request || waiter->retry_ms <= 0)
			continue;
		const int64_t own_ms = next_run_ms(sources, lock->cooldown,
			*waiter->names ? waiter->names : lock->name, waiter->retry_ms);

		next_ms = MIN(next_ms, own_ms);
	}
	if (next_ms != INT64_MAX)
		lock->cooldown->next_run_ms = next_ms;
}

void next_run_note(const struct mount *mount, struct lock_view *lock, const struct request *request)
{
	struct sources sources = {.mount = mount};

	lock_note(&sources, lock, request);
	view_free(sources.read);
}

void next_runs_note(struct mount_view *status)
{
	struct sources sources = {.locks = status->locks};

	view_each(lock, status, locks)
		lock_note(&sources, lock, nullptr);
}

int64_t cooldown_next_ms(const struct cooldown_view *cooldown)
{
	if (!cooldown)
		return -1;
	return cooldown->next_run_ms >= 0 ? cooldown->next_run_ms : cooldown->left_ms;
}

static const char *next_run_text(const struct cooldown_view *cooldown)
{
	const int64_t left_ms = cooldown->left_ms;
	const int64_t next_ms = cooldown->next_run_ms;
	const char *left = str("in %s", duration_text(left_ms));
	const char *next = next_ms > 0 ? str("in %s", duration_text(next_ms)) : "at once";

	if (next_ms < 0 && cooldown_allows_retry(cooldown))
		return str("%s, or sooner with --retry", left);
	if (next_ms < 0 || next_ms >= left_ms)
		return left;
	if (cooldown->running)
		return str("%s, or %s if this one fails", left, next);
	return next;
}

const char *cooldown_text(const struct cooldown_view *cooldown)
{
	return str("in a cooldown (last run by %s%s %s ago%s, next run %s)",
		who_text(&cooldown->by), host_text(&cooldown->by),
		duration_text(run_age_ms(cooldown)), str_opt(", ", outcome_text(cooldown->ending)),
		next_run_text(cooldown));
}
