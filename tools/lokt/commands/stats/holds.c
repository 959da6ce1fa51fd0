/* See holds.h. */
#include "holds.h"

#include <search.h>
#include <stdlib.h>
#include <string.h>

#include "core/base/outcome.h"
#include "core/base/run_label.h"

struct known_hold {
	uint64_t token;
	uint32_t outcome; /* reported before the hold ended, or OUTCOME_NONE */
	bool job;         /* true unless the log shows that the hold is a lease */
	bool grant_unread;
};

static int token_compare(const void *left, const void *right)
{
	const struct known_hold *a = left, *b = right;

	return (a->token > b->token) - (a->token < b->token);
}

static struct known_hold *hold_find(const struct holds *holds, uint64_t token)
{
	struct known_hold **found =
		tfind(&(struct known_hold){.token = token}, &holds->tree, token_compare);

	return found ? *found : NULL;
}

/* Remembers a hold's grant, or an outcome that was reported before the hold ended. `hold` is the hold's entry, or NULL
 * if it has none yet. Returns false if there is no memory. */
static bool hold_keep(struct holds *holds, struct known_hold *hold, const struct run *run)
{
	const struct known_hold news = {run->token, run->outcome, !run->lease, run->grant_unread};

	if (hold) {
		*hold = news;
		return true;
	}
	if (!(hold = malloc(sizeof(*hold))))
		return false;
	*hold = news;
	if (tsearch(hold, &holds->tree, token_compare))
		return true;
	free(hold);
	return false;
}

/* Returns true if `end` shows that a job lost its lock: the hold expired or was broken, or its host went down. An
 * ordinary lease is not a job, so its expiry or break is no loss. The line that ends a hold does not say whether it was
 * such a lease, so this looks at the grant (`hold`) and at the owner label. */
static bool is_lost(const struct run *end, const struct known_hold *hold)
{
	if (end->state == RUN_EXPIRED || end->state == RUN_BROKEN)
		return (hold && hold->job) || label_has_run(end->owner);
	return strcmp(end->reason, "gone") == 0 || strcmp(end->reason, "reboot") == 0;
}

/* Completes `end`, the end of a hold, from the hold's earlier log lines. `hold` is NULL if there are none. A success
 * that was reported earlier remains the outcome, unless `end` has an outcome of its own or the lock was lost. */
static void end_complete(struct run *end, const struct known_hold *hold)
{
	const uint32_t early = hold ? hold->outcome : OUTCOME_NONE;

	end->lost = end->outcome == OUTCOME_NONE && is_lost(end, hold);
	end->lingered = !hold || early != OUTCOME_NONE;
	if (end->outcome == OUTCOME_NONE && !end->lost)
		end->outcome = early;
}

bool holds_note(struct holds *holds, struct run *run)
{
	if (run->state > RUN_HELD)
		return true;
	struct known_hold *hold = hold_find(holds, run->token);

	run->grant_unread = run->state != RUN_GRANTED && (!hold || hold->grant_unread);
	if (run->state == RUN_GRANTED || run->state == RUN_OUTCOME)
		return hold_keep(holds, hold, run);
	run->counted = hold && hold->outcome > OUTCOME_EXIT;
	if (run->counted)
		run->outcome = hold->outcome;
	if (run->state == RUN_HELD)
		return true;
	end_complete(run, hold);
	if (hold)
		tdelete(hold, &holds->tree, token_compare);
	free(hold);
	return true;
}

void holds_finish(struct holds *holds)
{
	tdestroy(holds->tree, free);
	holds->tree = NULL;
}
