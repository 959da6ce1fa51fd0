/* See present.h. */
#include "present.h"

#include <stdio.h>
#include <sys/param.h>

#include "base/moment.h"
#include "client/freeze.h"
#include "client/cluster.h"
#include "client/view/view.h"

/* Initializes `run` with what holders, waiters and freezes have in common. */
static void run_fill(
	struct run *run, enum run_state state, const struct origin *by, const char *names)
{
	*run = (struct run){.state = state,
		.waited_ms = RUN_UNKNOWN,
		.held_ms = RUN_UNKNOWN,
		.pid = (uint32_t)by->pid,
		.uid = (uint32_t)by->uid};
	snprintf(run->names, sizeof(run->names), "%s", names);
	snprintf(run->owner, sizeof(run->owner), "%s", by->owner);
	snprintf(run->host, sizeof(run->host), "%s", by->host);
}

static void party_fill(struct run *run, enum run_state state, const struct party *party)
{
	run_fill(run, state, &party->by, party->names);
	run->token = (uint64_t)party->token;
	run->take = party->take > 1 ? (uint32_t)party->take : 0;
	run->shared = party->shared;
	run->group = view_count(party->group) > 1;
	snprintf(run->no_run_of, sizeof(run->no_run_of), "%s", party->no_run_of);
}

static void lock_visit(const struct lock_view *lock, int64_t now_ms, present_visit *see, void *data)
{
	struct run run;

	view_each(item, lock, holders) {
		party_fill(&run, RUN_HELD, item);
		run.lost = item->state == PARTY_LOST_RUN;
		run.held_ms = MAX(item->age_ms, 0);
		run.at_ms = stamp_ms(item->acquired_ts);
		see(lock->name, &run, data);
	}
	view_each(item, lock, waiters) {
		party_fill(&run, RUN_WAITING, item);
		run.waited_ms = MAX(item->waited_ms, 0);
		run.at_ms = now_ms;
		see(lock->name, &run, data);
	}
}

void present_each(const struct mount_view *status, int64_t now_ms, present_visit *see, void *data)
{
	struct run run;

	view_each(item, status, freezes) {
		run_fill(&run, RUN_FROZEN, &item->by, item->name);
		run.spares = item->spares;
		run.at_ms = item->since_ms;
		run.held_ms = now_ms > run.at_ms ? now_ms - run.at_ms : 0;
		snprintf(run.detail, sizeof(run.detail), "%s", item->reason);
		snprintf(run.label, sizeof(run.label), "%s", item->label);
		see(run.names, &run, data);
	}
	view_each(item, status, locks)
		lock_visit(item, now_ms, see, data);
}
