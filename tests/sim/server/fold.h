/* Declares a reference model of the job records, for the single-host and cluster simulators. The model applies ("folds")
 * the lines of an audit log one by one, by the rules of lokt-jobs(7).
 *
 * It shares no code with the engine, and keeps each value as text. It does not compute whether a job is overdue, but reads
 * that from jobs.json. It never expires a record, since no simulation lasts the 30 days that this takes. */
#ifndef TESTS_SIM_FOLD_H
#define TESTS_SIM_FOLD_H

#include <stdbool.h>
#include <stddef.h>

#define FOLD_JOBS 512  /* maximum number of job records in the model */
#define FOLD_HOLDS 512 /* maximum number of simultaneous holds in the model */
#define FOLD_VALUE 32  /* size of the buffer for one JSON value as text, including the NUL */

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
	FIELD_WANTS,
	FIELD_FAILED,
	FIELD_ACKED,
	FIELD_ACKER,
	FIELDS
};

/* One job record in the reference model, with each field as text. A field that is missing or null is an empty string. */
struct folded {
	char is[FIELDS][FOLD_VALUE];
};

/* The text of a JSON object, or a slice of that text. */
struct json {
	const char *at;
	size_t len;
};

/* A hold that has not ended, as the audit lines so far describe it. */
struct fold_hold {
	unsigned long long token;
	bool lease, marked;
	bool job;      /* it is a run even at a name that its user watches */
	bool born_job; /* the same at its grant, before any job has re-entered it */
	/* How the job ended, if it reported that before releasing the hold: 's' for success, 'f' for failure. 0 if it
	 * reported nothing. */
	char early;
	/* Timestamp of the audit line that reported the job's exit code or signal before the release, or "". */
	char early_ts[FOLD_VALUE];
};

/* The state of the reference model: the job records and current holds, computed from the audit lines so far. To empty the
 * model, zero all fields before `holds`. */
struct fold {
	unsigned long rules, user_max, total_max;
	unsigned n_holds, n_jobs;
	/* Number of failed runs of watched jobs. A run under `lokt guard` that reported no exit code counts as failed. */
	unsigned alarms;
	struct fold_hold holds[FOLD_HOLDS];
	/* The job records. A record moves to the end when its job runs. */
	struct folded jobs[FOLD_JOBS];
};

/* fold.c */

/* Applies one audit line to the reference model. If the line is a checkpoint, only its rules version and max_jobs are
 * applied. */
void fold_line(struct fold *fold, struct json line);

/* Returns the hold with this token, or NULL. */
struct fold_hold *fold_hold_find(struct fold *fold, unsigned long long token);

/* Returns false if the end or the outcome of a hold has the wrong names in `no_run_of`. Call it before fold_line(), which
 * trusts that member. */
bool fold_visit_is_right(struct fold *fold, struct json line);

/* Returns the record of the job `name` of user `uid`, or NULL. */
struct folded *fold_find(struct fold *fold, const char *name, unsigned uid);

/* Returns true if any user has a job record called `name`. */
bool fold_has_name(struct fold *fold, const char *name);

/* Returns true if the limit max_jobs allows the user `uid` one more watch. */
bool fold_has_room(struct fold *fold, unsigned uid);

/* Returns true if a request to watch this job would change nothing. Either the job is already watched with the time
 * `overdue_ms` (0 matches any time), or it is unwatched and the limit max_jobs is reached. From rules version 7 on, its
 * record must then say that it wants a watch. */
bool fold_watches(struct fold *fold, const char *name, unsigned uid, unsigned long long overdue_ms);

/* Returns true if a user has acknowledged the trouble of `job`, and that acknowledgement is still valid at the timestamp
 * `ts`. */
bool fold_is_acked(const struct folded *job, const char *ts);

/* Returns true if `job` is watched and has failed. A run under `lokt guard` that reported no exit code also counts as
 * failed. */
bool fold_has_failed(const struct folded *job);

/* Adds a hold to the reference model. `object` is the audit line of the grant, or the hold's JSON object in a
 * checkpoint. */
void fold_hold_begin(struct fold *fold, struct json object);

/* fold_json.c */

/* Returns the milliseconds since 1970 of a time such as 2026-01-28T20:15:12.123Z. */
long long json_moment(const char *text);

/* Copies the value of the first `key` in `json` into `value`, without quotes. If the key is missing or null, empties
 * `value` and returns false. */
bool json_value(struct json json, const char *key, char value[FOLD_VALUE]);

/* Returns the value of the first `key` in `json` as a number, or 0 if the key is missing. */
unsigned long long json_number(struct json json, const char *key);

/* Returns true if the member `event` of an audit line equals `event`. */
bool json_event_is(struct json line, const char *event);

/* Returns true if an audit line ends a hold: a release, an auto-prune or a break. */
bool json_ends_hold(struct json line);

/* Copies one of the lock names in an audit line into `name`. `index` selects it, counting from 0. Returns false if the line
 * has too few names. */
bool json_name(struct json line, unsigned index, char name[FOLD_VALUE]);

/* Compares the reference model with `view`, the text of jobs.json, which must include the field `now`. Returns a
 * description of the first difference, or NULL if there is none. */
const char *fold_differs_from_view(struct fold *fold, struct json view);

/* Compares the model with the job records in a checkpoint line. Returns a description of the first difference, or NULL. */
const char *fold_differs_from_checkpoint(struct fold *fold, struct json line);

/* Replaces all job records and holds in the reference model with those in the checkpoint `line`. */
void fold_adopt(struct fold *fold, struct json line);

#endif
