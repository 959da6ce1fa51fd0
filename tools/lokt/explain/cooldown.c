/* See cooldown.h. This file predicts a job's next run by the daemon's rules, which are in core/rules/cooldown.c. */
#include "cooldown.h"

#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "base/duration.h"
#include "base/json.h"
#include "base/str.h"
#include "client/mount/mount.h"
#include "client/mount/request.h"
#include "party.h"

#define NEXT_RUN "next_run_ms"

/* What cooldown_covers() needs to find all the locks that share a cooldown. */
struct sources {
	const struct mount *mount;
	cJSON *all; /* the status of all names; NULL until it is needed */
};

bool cooldown_allows_retry(const cJSON *cooldown)
{
	if (json_int(cooldown, "signal", 0) > 0 || json_int(cooldown, "exit", 0) > 0)
		return true;
	return json_int(cooldown, "exit", -1) < 0 && json_int(cooldown, "attempt", 0) > 0;
}

/* Returns the time since the last run began. */
static int64_t run_age_ms(const cJSON *cooldown)
{
	const int64_t age_ms = json_int(cooldown, "every_ms", 0) -
		json_int(cooldown, "after_ms", 0) - json_int(cooldown, "remaining_ms", 0);

	return MAX(age_ms, 0);
}

/* Returns true if the locks that share this cooldown are exactly `names`, which are joined by '+'. */
static bool cooldown_covers(struct sources *sources, const cJSON *cooldown, const char *names)
{
	char list[REQUEST_ROOM], *rest = list;
	int unmatched = 0;

	if (!sources->all)
		sources->all = mount_status(sources->mount, NULL);
	snprintf(list, sizeof(list), "%s", names);
	json_each(lock, sources->all, "locks")
		unmatched += json_int(json_object(lock, "cooldown"), "token", -1) ==
			json_int(cooldown, "token", 0);
	for (const char *name; (name = strsep(&rest, "+")); unmatched--) {
		const cJSON *other = NULL;

		json_each(lock, sources->all, "locks")
			if (json_is(lock, "name", name))
				other = json_object(lock, "cooldown");
		if (json_int(other, "token", -1) != json_int(cooldown, "token", 0))
			return false;
	}
	return unmatched == 0;
}

/* Returns the time until a request for `names` can pass the cooldown. */
static int64_t next_run_ms(
	struct sources *sources, const cJSON *cooldown, const char *names, int64_t retry_ms)
{
	const int64_t left_ms = json_int(cooldown, "remaining_ms", 0);
	const int64_t due_ms = MAX(retry_ms - run_age_ms(cooldown), 0);
	const bool sooner = retry_ms > 0 && due_ms < left_ms && cooldown_allows_retry(cooldown);

	return sooner && cooldown_covers(sources, cooldown, names) ? due_ms : left_ms;
}

static void lock_note(struct sources *sources, cJSON *lock, const struct request *request)
{
	cJSON *cooldown = cJSON_GetObjectItemCaseSensitive(lock, "cooldown");
	int64_t next_ms = INT64_MAX;

	if (!cJSON_IsObject(cooldown))
		return;
	if (request)
		next_ms = next_run_ms(sources, cooldown, request->names, request->retry_ms);
	json_each(waiter, lock, "waiters") {
		if (request || json_int(waiter, "retry_ms", 0) == 0)
			continue;
		const char *names = names_text(waiter);
		const int64_t own_ms = next_run_ms(sources, cooldown,
			*names ? names : json_text(lock, "name"), json_int(waiter, "retry_ms", 0));

		next_ms = MIN(next_ms, own_ms);
	}
	if (next_ms != INT64_MAX)
		cJSON_AddNumberToObject(cooldown, NEXT_RUN, (double)next_ms);
}

void next_runs_note(const struct mount *mount, cJSON *status, const struct request *request)
{
	cJSON *locks = cJSON_GetObjectItemCaseSensitive(status, "locks"), *lock;
	struct sources sources = {mount, locks ? status : NULL};

	lock_note(&sources, status, request);
	cJSON_ArrayForEach(lock, locks)
		lock_note(&sources, lock, request);
	if (!locks)
		cJSON_Delete(sources.all);
}

int64_t cooldown_next_ms(const cJSON *cooldown)
{
	return json_int(cooldown, NEXT_RUN, json_int(cooldown, "remaining_ms", -1));
}

static const char *next_run_text(const cJSON *cooldown)
{
	const int64_t left_ms = json_int(cooldown, "remaining_ms", 0);
	const int64_t next_ms = json_int(cooldown, NEXT_RUN, -1);
	const char *left = str("in %s", duration_text(left_ms));
	const char *next = next_ms > 0 ? str("in %s", duration_text(next_ms)) : "at once";

	if (next_ms < 0 && cooldown_allows_retry(cooldown))
		return str("%s, or sooner with --retry", left);
	if (next_ms < 0 || next_ms >= left_ms)
		return left;
	if (json_true(cooldown, "running"))
		return str("%s, or %s if this one fails", left, next);
	return next;
}

const char *cooldown_text(const cJSON *cooldown)
{
	const struct party last = party_of(cooldown);

	return str("in a cooldown (last run by %s%s %s ago%s, next run %s)", who_text(&last),
		host_text(&last), duration_text(run_age_ms(cooldown)),
		str_opt(", ", outcome_text(cooldown)), next_run_text(cooldown));
}
