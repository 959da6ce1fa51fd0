/* See present.h. */
#include "present.h"

#include <stdio.h>

#include "base/json.h"
#include "base/moment.h"
#include "client/freeze.h"
#include "client/cluster.h"
#include "client/view.h"

static int64_t duration_of(const cJSON *item, const char *key)
{
	const int64_t ms = json_int(item, key, 0);

	return ms > 0 ? ms : 0;
}

static int64_t time_of(const cJSON *item, const char *key, int64_t otherwise)
{
	int64_t ms;

	return moment_parse(json_text(item, key), MOMENT_LAST, &ms) ? ms : otherwise;
}

/* Initializes `run` from `item`, with the members that holders, waiters and freezes have in common. */
static void run_fill(struct run *run, enum run_state state, const cJSON *item)
{
	*run = (struct run){.state = state,
		.token = (uint64_t)json_int(item, "token", 0),
		.waited_ms = RUN_UNKNOWN,
		.held_ms = RUN_UNKNOWN,
		.pid = (uint32_t)json_int(item, "pid", 0),
		.uid = (uint32_t)json_int(item, "uid", 0),
		.take = (uint32_t)json_int(item, "take", 0),
		.shared = json_is(item, "mode", "shared"),
		.group = json_count(item, "names") > 1};
	json_names(run->names, sizeof(run->names), item);
	snprintf(run->no_run_of, sizeof(run->no_run_of), "%s", json_text(item, "no_run_of"));
	snprintf(run->owner, sizeof(run->owner), "%s", json_text(item, "owner"));
	snprintf(run->host, sizeof(run->host), "%s", host_of(item) ? host_of(item) : "");
}

static void lock_visit(const cJSON *lock, int64_t now_ms, present_visit *see, void *data)
{
	struct run run;

	json_each(item, lock, "holders") {
		run_fill(&run, RUN_HELD, item);
		run.lost = party_of(item).run_lost;
		run.held_ms = duration_of(item, "age_ms");
		run.at_ms = time_of(item, "acquired_ts", now_ms);
		see(json_text(lock, "name"), &run, data);
	}
	json_each(item, lock, "waiters") {
		run_fill(&run, RUN_WAITING, item);
		run.waited_ms = duration_of(item, "waited_ms");
		run.at_ms = now_ms;
		see(json_text(lock, "name"), &run, data);
	}
}

void present_each(const cJSON *status, int64_t now_ms, present_visit *see, void *data)
{
	struct run run;

	freezes_each(item, status) {
		run_fill(&run, RUN_FROZEN, item);
		run.spares = json_true(item, "spares");
		run.at_ms = time_of(item, "since", now_ms);
		run.held_ms = now_ms > run.at_ms ? now_ms - run.at_ms : 0;
		snprintf(run.detail, sizeof(run.detail), "%s", json_text(item, "reason"));
		snprintf(run.label, sizeof(run.label), "%s", json_text(item, "label"));
		see(run.names, &run, data);
	}
	json_each(item, status, "locks")
		lock_visit(item, now_ms, see, data);
}
