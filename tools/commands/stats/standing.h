/* What lokt last knows about the runs of one name, and its three output formats. */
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

/* A run whose token is 0 is none. */
struct standing {
	const char *name;
	bool logged;              /* the log or the status has the name, even if no run counts */
	struct run last, success; /* the last run that ended, and the last that succeeded */
	int64_t success_ms; /* when the last success ended, or 0; of some the records know no more */
	uint64_t gaps;      /* of the log before `last` ended */
	int64_t untold_ms;  /* when the last run without an outcome ended, or 0 */
	uint64_t running;   /* the number of holders */
	int64_t held_ms;    /* how long the oldest of them has run, or 0 */
	const struct verdict *verdict; /* set by standing_judge() */
};

/* Notes a run of this name. `coverage` is that of the log up to the run's line. */
void standing_add(
	struct standing *standing, const struct run *run, const struct coverage *coverage);

/* Gives a success with run::lingered the date that it has in jobs.json, which may be that of its command's end. */
void standing_backdate(struct standing *standing, const cJSON *records);

/* Sets the verdict. `within_ms` is --within, or 0. `current` is false if the query may lack the newest runs. */
void standing_judge(struct standing *standing, const struct stats_query *query, int64_t within_ms,
	bool current);

/* Returns true if the log has left the verdict open, and the records may know more. */
bool standing_is_open(const struct standing *standing);

/* Adds what the records know to such a standing, and judges it again. */
void standing_recall(struct standing *standing, const struct recall *recall,
	const struct stats_query *query, int64_t within_ms);

/* Append `count` judged names as lines for people, as a JSON object, and as metrics for Prometheus. */
void standings_spell(struct text *text, const struct standing *all, size_t count, int64_t now_ms);
void standings_write(struct text *text, const struct standing *all, size_t count, int64_t now_ms);
void standings_measure(struct text *text, const struct standing *all, size_t count);

#endif
