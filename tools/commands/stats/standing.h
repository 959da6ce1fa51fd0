/* The result of `lokt last` for one name, and the command's three output formats. */
#ifndef TOOLS_STATS_STANDING_H
#define TOOLS_STATS_STANDING_H

#include "core/base/text.h"
#include "recall.h"
#include "stats_query.h"

/* An answer: the exit code, a word for JSON, and a phrase for people. */
struct verdict {
	int code;
	const char *word, *phrase;
};

/* What `lokt last` knows about the runs of one name. A run in it whose token is 0 means that there is no such run. */
struct standing {
	const char *name;
	bool logged;              /* the log or the status has the name, even if no run counts */
	struct run last, success; /* the last run that ended, and the last that succeeded */
	/* When the last success ended, since 1970, or 0. It can be set while `success` is empty, if jobs.json has only the
	 * time. */
	int64_t success_ms;
	uint64_t gaps;     /* the number of gaps in the log before the run `last` ended */
	int64_t untold_ms; /* when the last run without an outcome ended, or 0 */
	uint64_t running;  /* the number of holders */
	int64_t held_ms;   /* how long the oldest current holder has held the lock, or 0 */
	const struct verdict *verdict; /* set by standing_judge() */
};

/* Notes a run of this name. `coverage` is that of the log up to the run's line. */
void standing_add(
	struct standing *standing, const struct run *run, const struct coverage *coverage);

/* Moves standing::success_ms back to the time of the last success in jobs.json, if that is earlier. Call it for a success
 * with run::lingered: the log dates that by the end of its hold, and jobs.json may have the end of its command. */
void standing_backdate(struct standing *standing, const cJSON *records);

/* Sets the verdict. `within_ms` is --within, or 0. `current` is false if the query may lack the newest runs. */
void standing_judge(struct standing *standing, const struct stats_query *query, int64_t within_ms,
	bool current);

/* Returns true if the log has left the verdict open, and the records may know more. */
bool standing_is_open(const struct standing *standing);

/* Adds what jobs.json knows (`recall`) to a standing whose verdict the log has left open, and sets the verdict again.
 * standing_is_open() must be true. */
void standing_recall(struct standing *standing, const struct recall *recall,
	const struct stats_query *query, int64_t within_ms);

/* Appends the verdicts of `count` names to `text`, as lines for people. */
void standings_spell(struct text *text, const struct standing *all, size_t count, int64_t now_ms);
/* Appends the verdicts of `count` names to `text`, as one JSON object. */
void standings_write(struct text *text, const struct standing *all, size_t count, int64_t now_ms);
/* Appends the verdicts of `count` names to `text`, as metrics for Prometheus. */
void standings_measure(struct text *text, const struct standing *all, size_t count);

#endif
