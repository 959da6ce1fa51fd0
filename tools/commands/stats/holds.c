/* See holds.h. */
#include "holds.h"

#include <search.h>
#include <stdlib.h>
#include <string.h>

#include "core/base/outcome.h"
#include "core/base/run_label.h"

struct known_hold {
	uint64_t token;
	uint32_t outcome; /* the early one, or OUTCOME_NONE */
	bool job;         /* it is no plain lease */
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

/* Notes a grant or an early outcome. `hold` is NULL if it is not known yet. Returns false if there is no memory. */
static bool hold_keep(struct holds *holds, struct known_hold *hold, const struct run *run)
{
	const struct known_hold news = {run->token, run->outcome, !run->lease};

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

/* The line that ends a hold does not say if it was a plain lease, which is no job. */
static bool is_lost(const struct run *end, const struct known_hold *hold)
{
	if (end->state == RUN_EXPIRED || end->state == RUN_BROKEN)
		return (hold && hold->job) || label_has_run(end->owner);
	return strcmp(end->reason, "gone") == 0 || strcmp(end->reason, "reboot") == 0;
}

/* `hold` is NULL if the log has no earlier line of it. An early success stands unless the end reports a failure. */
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
