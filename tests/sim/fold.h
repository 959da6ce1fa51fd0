/* The records of jobs that follow from the lines of a log, by the rules of lokt(5). Both simulators use it.
 *
 * It shares no code with the engine, and keeps each value as the text that a line has. It leaves out when a job is overdue,
 * and takes that from the view that it checks. No record gets 30 days old in a simulation. */
#ifndef TESTS_SIM_FOLD_H
#define TESTS_SIM_FOLD_H

#include <stdbool.h>
#include <stddef.h>

#define FOLD_JOBS 512  /* most records */
#define FOLD_HOLDS 512 /* most holds at a time */
#define FOLD_VALUE 32  /* bytes of a value, with its NUL */

/* The members of a record. Those from FIELD_ENDED to FIELD_HOST are about the last run. Only a checkpoint has those
 * from FIELD_FAILED on. */
enum field {
	FIELD_NAME,
	FIELD_UID,
	FIELD_RUNS,
	FIELD_FAILURES,
	FIELD_SUCCESS,
	FIELD_ENDED,
	FIELD_HELD,
	FIELD_EVENT,
	FIELD_REASON,
	FIELD_EXIT,
	FIELD_SIGNAL,
	FIELD_TOKEN,
	FIELD_OWNER,
	FIELD_HOST,
	FIELD_OVERDUE,
	FIELD_CHANGED,
	FIELD_REFUSED,
	FIELD_REFUSAL,
	FIELD_FAILED,
	FIELD_ACKED,
	FIELD_ACKER,
	FIELDS
};

/* One record. A member that is missing or null is empty. */
struct folded {
	char is[FIELDS][FOLD_VALUE];
};

/* A JSON object, or a part of one. */
struct json {
	const char *at;
	size_t len;
};

/* What the lines have said of a hold that has not ended. */
struct fold_hold {
	unsigned long long token;
	bool lease, marked;
	char early;                /* the letter of its `outcome` line, or 0 */
	char early_ts[FOLD_VALUE]; /* the time of that line */
};

/* It is empty if all before `holds` is zero. */
struct fold {
	unsigned long rules, user_max, total_max;
	unsigned n_holds, n_jobs;
	unsigned alarms; /* how often a run has put a watched job in trouble */
	struct fold_hold holds[FOLD_HOLDS];
	struct folded jobs[FOLD_JOBS]; /* in the order of their last runs */
};

/* fold.c */

/* Applies a line. Of a checkpoint only the settings count. */
void fold_line(struct fold *fold, struct json line);

/* Returns the record of a job, or NULL. */
struct folded *fold_find(struct fold *fold, const char *name, unsigned uid);

/* Returns true if any user has a record of this name. */
bool fold_has_name(struct fold *fold, const char *name);

/* Returns true if a job has this watch, or has none and no room for one. With an `overdue_ms` of 0 any watch will do. */
bool fold_watches(struct fold *fold, const char *name, unsigned uid, unsigned long long overdue_ms);

/* Returns true if a job's acknowledgement is in force at this time. */
bool fold_is_acked(const struct folded *job, const char *ts);

/* Returns true if a job is watched, and has failed or ended without an outcome that it owed. */
bool fold_has_failed(const struct folded *job);

/* Notes the hold that a grant or a part of a checkpoint describes. */
void fold_hold_begin(struct fold *fold, struct json object);

/* fold_json.c */

/* Returns the milliseconds since 1970 of a time such as 2026-01-28T20:15:12.123Z. */
long long json_moment(const char *text);

/* Copies the first value with this key, without quotes. Returns false if it is missing or null; `value` is then empty. */
bool json_value(struct json json, const char *key, char value[FOLD_VALUE]);

/* Returns that value as a number, or 0. */
unsigned long long json_number(struct json json, const char *key);

/* Return true if a line has this event, and if it is the last line of a hold. */
bool json_event_is(struct json line, const char *event);
bool json_ends_hold(struct json line);

/* Copies one of the names of a line. Returns false if it has no more than `index`. */
bool json_name(struct json line, unsigned index, char name[FOLD_VALUE]);

/* Compare a fold with the records in jobs.json, which needs its `now`, and in a checkpoint. Return NULL, or the first difference in words. */
const char *fold_differs_from_view(struct fold *fold, struct json view);
const char *fold_differs_from_checkpoint(struct fold *fold, struct json line);

/* Replaces all records and holds with those of a checkpoint. */
void fold_adopt(struct fold *fold, struct json line);

#endif
