/* See comeback.h. */
#include "comeback.h"

#include <string.h>

static bool both_are(const char *one, const char *other)
{
	return one && other && strcmp(one, other) == 0;
}

/* Returns true if the latest directory cannot have served since the notes were written. */
static bool notes_are_current(const struct comeback *facts)
{
	const struct former_state *noted = &facts->noted, *latest = &facts->latest;
	const bool is_default =
		facts->choice == STATE_BY_SEARCH && both_are(latest->path, facts->state);

	if (!latest->path || both_are(latest->path, noted->path))
		return true;
	if (noted->empty && latest->wall_ms <= noted->wall_ms)
		return true;
	/* Up to 0.9.0, a cluster's host may have written no note. But a copy has the original's id, and no later join. */
	if (latest->cluster)
		return both_are(latest->cluster, noted->cluster) && latest->host == noted->host &&
			latest->joined <= noted->joined;
	/* A single host always writes a note that its own user finds, unless it serves the default directory. */
	return !noted->foreign && !is_default;
}

/* Returns true if serving `state` leaves the service of `last` without the user's word. */
static bool is_left(
	const struct comeback *facts, const struct former_state *last, const char *state)
{
	/* A search also brings back the options of the directory that it finds. */
	const bool recalls = facts->choice == STATE_BY_SEARCH && !facts->cluster;
	const char *cluster = recalls ? facts->latest.cluster : facts->cluster;

	/* The daemon reports this at its start, so a search does not. state_loss.h covers a single host. */
	if (both_are(state, last->path))
		return last->empty && last->cluster && !cluster && facts->choice != STATE_BY_SEARCH;
	return facts->choice != STATE_BY_USER && !both_are(cluster, last->cluster);
}

struct comeback_verdict comeback_judge(const struct comeback *facts)
{
	const struct former_state *last =
		facts->noted.path && notes_are_current(facts) ? &facts->noted : &facts->latest;
	struct comeback_verdict verdict = {.state = facts->state};

	if (facts->choice == STATE_BY_SEARCH)
		verdict.state = last->empty ? facts->latest.path : last->path;
	if (last->path && is_left(facts, last, verdict.state))
		verdict.left = last;
	return verdict;
}
