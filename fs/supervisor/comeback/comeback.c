/* See comeback.h. */
#include "comeback.h"

#include <string.h>

static bool both_are(const char *one, const char *other)
{
	return one && other && strcmp(one, other) == 0;
}

/* Returns true if the latest directory cannot have served after the noted one, although its lock file is newer. */
static bool latest_is_copy(const struct comeback *facts)
{
	const struct former_state *noted = &facts->noted, *latest = &facts->latest;

	if (!noted->path || noted->empty || noted->foreign)
		return false;
	/* Up to 0.9.0, a cluster's host may have written no note. But a copy has the original's id, and no later join. */
	if (latest->cluster)
		return both_are(latest->cluster, noted->cluster) && latest->host == noted->host &&
			latest->joined <= noted->joined;
	/* A single host has always replaced its own user's note, unless it served the default directory. */
	return !both_are(latest->path, facts->state);
}

/* Returns true if serving `state` leaves the service of `last`, although the user has not asked for that. */
static bool is_left(
	const struct comeback *facts, const struct former_state *last, const char *state)
{
	/* A search also brings back the options of the directory that it finds. */
	const bool recalls = facts->choice == STATE_BY_SEARCH && !facts->cluster;
	const char *cluster = recalls ? facts->latest.cluster : facts->cluster;

	/* The same directory is another service only if it was emptied. The daemon warns of that at its start, so a search
	 * does not. For a single host, state_loss_check() has the warning. */
	if (both_are(state, last->path))
		return last->empty && last->cluster && !cluster && facts->choice != STATE_BY_SEARCH;
	return facts->choice != STATE_BY_USER && !both_are(cluster, last->cluster);
}

/* A note may be outdated, so it decides the directory only against a sure copy. In doubt there is a warning. That happens
 * once, since the start replaces the note. */
struct comeback_verdict comeback_judge(const struct comeback *facts)
{
	const struct former_state *last = facts->noted.path ? &facts->noted : &facts->latest;
	struct comeback_verdict verdict = {.state = facts->state};

	if (facts->choice == STATE_BY_SEARCH)
		verdict.state = latest_is_copy(facts) ? facts->noted.path : facts->latest.path;
	if (last->path && is_left(facts, last, verdict.state))
		verdict.left = last;
	return verdict;
}
