/* A reference model of the job records, for both simulators. It applies ("folds") the lines of an audit log one by one,
 * by the rules of lokt(5).
 *
 * The model shares no code with the engine, and keeps each value as the text that the line has. It does not compute
 * whether a job is overdue, but takes that from the jobs.json that it checks. No record gets 30 days old in a simulation. */
#ifndef TESTS_SIM_FOLD_H
#define TESTS_SIM_FOLD_H

#include <stdbool.h>
#include <stddef.h>

#define FOLD_JOBS 512  /* maximum number of job records in the model */
#define FOLD_HOLDS 512 /* maximum number of simultaneous holds in the model */
#define FOLD_VALUE 32  /* bytes of a value, with its NUL */

/* The fields of a job record. FIELD_ENDED to FIELD_HOST describe the job's last run. FIELD_FAILED and the fields after it
 * appear only in checkpoints, not in jobs.json. */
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

/* A hold that has not ended, as the audit lines so far describe it. */
struct fold_hold {
	unsigned long long token;
	bool lease, marked;
	/* Outcome that was reported before the release: 's' for success, 'f' for failure, 0 for none. */
	char early;
	char early_ts[FOLD_VALUE]; /* timestamp of the hold's `outcome` line, or empty */
};

/* The model's state: the job records and open holds that follow from the lines so far. To empty it, zero all fields
 * before `holds`. */
struct fold {
	unsigned long rules, user_max, total_max;
	unsigned n_holds, n_jobs;
	unsigned alarms; /* how often a run has put a watched job in trouble */
	struct fold_hold holds[FOLD_HOLDS];
	struct folded jobs[FOLD_JOBS]; /* in the order of their last runs */
};

/* fold.c */

/* Applies one audit line to the model. From a checkpoint line it takes only the settings: the version of the rules, and
 * max_jobs. */
void fold_line(struct fold *fold, struct json line);

/* Returns the record of a job, or NULL. */
struct folded *fold_find(struct fold *fold, const char *name, unsigned uid);

/* Returns true if any user has a record of this name. */
bool fold_has_name(struct fold *fold, const char *name);

/* Returns true if the job has a watch with the time `overdue_ms`, or with any time if that is 0. Also returns true if the
 * job has no watch and max_jobs leaves no room for one. */
bool fold_watches(struct fold *fold, const char *name, unsigned uid, unsigned long long overdue_ms);

/* Returns true if a job's acknowledgement is in force at this time. */
bool fold_is_acked(const struct folded *job, const char *ts);

/* Returns true if `job` is watched, and has failed or has ended a run of `lokt guard` without reporting an outcome. */
bool fold_has_failed(const struct folded *job);

/* Notes the hold that a grant or a part of a checkpoint describes. */
void fold_hold_begin(struct fold *fold, struct json object);

/* fold_json.c */

/* Returns the milliseconds since 1970 of a time such as 2026-01-28T20:15:12.123Z. */
long long json_moment(const char *text);

/* Copies the first value with this key, without quotes. Returns false if it is missing or null; `value` is then empty. */
bool json_value(struct json json, const char *key, char value[FOLD_VALUE]);

/* Returns the first value with this key as a number. Returns 0 if the key is missing. */
unsigned long long json_number(struct json json, const char *key);

/* Returns true if the member `event` of an audit line equals `event`. */
bool json_event_is(struct json line, const char *event);

/* Returns true if an audit line ends a hold: a release, an auto-prune or a break. */
bool json_ends_hold(struct json line);

/* Copies the lock name at `index`, counted from 0, of an audit line into `name`. Returns false if the line has no such
 * name. */
bool json_name(struct json line, unsigned index, char name[FOLD_VALUE]);

/* Compares the model with the job records in `view`, the text of jobs.json including its member `now`. Returns a
 * description of the first difference, or NULL if there is none. */
const char *fold_differs_from_view(struct fold *fold, struct json view);

/* Compares the model with the job records in a checkpoint line. Returns a description of the first difference, or NULL. */
const char *fold_differs_from_checkpoint(struct fold *fold, struct json line);

/* Replaces all records and holds with those of a checkpoint. */
void fold_adopt(struct fold *fold, struct json line);

#endif
