/* Applies each kind of audit line to the reference model of the job records. See fold.h. */
#include "fold.h"

#include <assert.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define RUNS 16         /* that a record keeps */
#define FIRST_RULES 5   /* that have records */
#define TROUBLE_RULES 6 /* that have marks, early outcomes and acknowledgements */
#define WANT_RULES 7    /* that remember a refused watch */
#define VISITOR_RULES 7 /* in which a hold may only use the lock of a watched job */
#define ANYBODY UINT_MAX

#define jobs_each(each, fold)                                                                      \
	for (struct folded *each = (fold)->jobs; each < (fold)->jobs + (fold)->n_jobs; each++)

static bool is_of(const struct folded *job, unsigned uid)
{
	return uid == ANYBODY || strtoul(job->is[FIELD_UID], NULL, 10) == uid;
}

static bool is_watched(const struct folded *job)
{
	return job && job->is[FIELD_OVERDUE][0];
}

static bool wants_watch(const struct folded *job)
{
	return job && job->is[FIELD_WANTS][0];
}

struct folded *fold_find(struct fold *fold, const char *name, unsigned uid)
{
	jobs_each(job, fold)
		if (strcmp(job->is[FIELD_NAME], name) == 0 && is_of(job, uid))
			return job;
	return NULL;
}

bool fold_has_name(struct fold *fold, const char *name)
{
	return fold_find(fold, name, ANYBODY) != NULL;
}

static unsigned jobs_count(struct fold *fold, unsigned uid, bool only_watched)
{
	unsigned count = 0;

	jobs_each(job, fold)
		count += is_of(job, uid) && !wants_watch(job) && (!only_watched || is_watched(job));
	return count;
}

bool fold_has_room(struct fold *fold, unsigned uid)
{
	return jobs_count(fold, uid, true) < fold->user_max &&
		(uid == 0 || jobs_count(fold, ANYBODY, true) < fold->total_max);
}

bool fold_watches(struct fold *fold, const char *name, unsigned uid, unsigned long long overdue_ms)
{
	const struct folded *job = fold_find(fold, name, uid);

	if (!is_watched(job))
		return !fold_has_room(fold, uid) && (fold->rules < WANT_RULES || wants_watch(job));
	return !overdue_ms || strtoull(job->is[FIELD_OVERDUE], NULL, 10) == overdue_ms;
}

static void job_remove(struct fold *fold, struct folded *job)
{
	memmove(job, job + 1, (size_t)(fold->jobs + --fold->n_jobs - job) * sizeof(*job));
}

static struct folded *job_append(struct fold *fold, struct folded job)
{
	assert(fold->n_jobs < FOLD_JOBS);
	fold->jobs[fold->n_jobs] = job;
	return &fold->jobs[fold->n_jobs++];
}

static struct folded *job_add(struct fold *fold, const char *name, unsigned uid)
{
	struct folded fresh = {0};

	strcpy(fresh.is[FIELD_NAME], name);
	snprintf(fresh.is[FIELD_UID], FOLD_VALUE, "%u", uid);
	strcpy(fresh.is[FIELD_FAILURES], "0");
	return job_append(fold, fresh);
}

/* Removes the oldest records without a watch, until one more fits. */
static void room_make(struct fold *fold, unsigned uid, unsigned long most)
{
	for (struct folded *job = fold->jobs; jobs_count(fold, uid, false) >= most;)
		if (is_of(job, uid) && !is_watched(job) && !wants_watch(job))
			job_remove(fold, job);
		else
			job++;
}

/* Returns the record of a job. Begins one if there is none, or returns NULL without room. */
static struct folded *job_begin(struct fold *fold, const char *name, unsigned uid)
{
	struct folded *job = fold_find(fold, name, uid);

	if (job || !fold_has_room(fold, uid))
		return job;
	room_make(fold, uid, fold->user_max);
	if (uid != 0)
		room_make(fold, ANYBODY, fold->total_max);
	return job_add(fold, name, uid);
}

bool fold_is_acked(const struct folded *job, const char *ts)
{
	return job->is[FIELD_ACKED][0] &&
		llabs(json_moment(ts) - json_moment(job->is[FIELD_ACKED])) <=
		atoll(job->is[FIELD_OVERDUE]);
}

bool fold_has_failed(const struct folded *job)
{
	return is_watched(job) && (atoi(job->is[FIELD_FAILURES]) || job->is[FIELD_FAILED][0]);
}

static void ack_end(struct folded *job)
{
	job->is[FIELD_ACKED][0] = job->is[FIELD_ACKER][0] = '\0';
}

/* Returns the letter of the outcome that a line reports, or 0. */
static char outcome_of(struct json line)
{
	char value[FOLD_VALUE];

	if (json_number(line, "signal"))
		return 'f';
	if (json_value(line, "exit", value))
		return strcmp(value, "0") == 0 ? 's' : 'f';
	return 0;
}

void fold_hold_begin(struct fold *fold, struct json object)
{
	char kind[FOLD_VALUE];

	assert(fold->n_holds < FOLD_HOLDS);
	struct fold_hold *hold = &fold->holds[fold->n_holds++];

	hold->token = json_number(object, "token");
	hold->lease = json_value(object, "kind", kind) && strcmp(kind, "lease") == 0;
	hold->marked = json_number(object, "guard");
	hold->born_job = hold->job = json_number(object, "job");
	hold->early = outcome_of(object);
	json_value(object, "outcome_ts", hold->early_ts);
}

struct fold_hold *fold_hold_find(struct fold *fold, unsigned long long token)
{
	for (unsigned i = 0; i < fold->n_holds; i++)
		if (fold->holds[i].token == token)
			return &fold->holds[i];
	return NULL;
}

/* Returns the hold that a line is about, or NULL. */
static struct fold_hold *hold_of(struct fold *fold, struct json line)
{
	return fold_hold_find(fold, json_number(line, "token"));
}

/* Returns true if `name` is in the line's `no_run_of`. */
static bool is_visit(struct json line, const char *name)
{
	char names[FOLD_VALUE], *rest = names;

	json_value(line, "no_run_of", names);
	while (rest)
		if (strcmp(strsep(&rest, "+"), name) == 0)
			return true;
	return false;
}

bool fold_visit_is_right(struct fold *fold, struct json line)
{
	const bool is_result = json_ends_hold(line) || json_event_is(line, "outcome");
	const struct fold_hold *hold = is_result ? hold_of(fold, line) : NULL;
	const unsigned uid = (unsigned)json_number(line, "uid");
	char name[FOLD_VALUE];

	for (unsigned i = 0; hold && json_name(line, i, name); i++) {
		const bool visits = fold->rules >= VISITOR_RULES && !hold->job &&
			is_watched(fold_find(fold, name, uid));

		if (is_visit(line, name) != visits)
			return false;
	}
	return true;
}

/* A job that re-enters a lease makes it a run, and no renewal takes that back. */
static void renewal_fold(struct fold *fold, struct json line)
{
	struct fold_hold *hold = hold_of(fold, line);

	if (hold)
		hold->job |= json_number(line, "job") != 0;
}

/* Returns true if the line that ends a hold says that it was lost. An ordinary lease is not lost when it expires or is broken. */
static bool is_lost(struct json line, bool plain_lease)
{
	char reason[FOLD_VALUE];

	if (json_value(line, "reason", reason))
		return strcmp(reason, "gone") == 0 || strcmp(reason, "reboot") == 0;
	return !json_event_is(line, "release") && !plain_lease;
}

/* One run of a job. */
struct run {
	struct json line;
	const char *early_ts; /* of the outcome line of its hold; empty without one */
	char letter;
	bool alarms; /* it is trouble */
};

static struct run run_of(const struct fold *fold, struct json line, const struct fold_hold *hold)
{
	struct run run = {line, hold->early_ts, outcome_of(line), false};
	char owner[FOLD_VALUE];

	json_value(line, "owner", owner);
	const bool grace = hold->lease && strstr(owner, ":grace-");

	if (!run.letter && is_lost(line, hold->lease && !grace))
		run.letter = 'f';
	if (!run.letter)
		run.letter = hold->early == 's' ? 's' : 'u';
	run.alarms = run.letter == 'f' ||
		(run.letter == 'u' && fold->rules >= TROUBLE_RULES && (hold->marked || grace));
	return run;
}

/* The success of a command that ended longer ago than the watch's time ends only what came before it. */
static void old_success_add(struct folded *job, const char *ts)
{
	char *success = job->is[FIELD_SUCCESS];

	if (strcmp(success, ts) < 0 || strcmp(success, job->is[FIELD_ENDED]) > 0)
		strcpy(success, ts);
	if (strcmp(job->is[FIELD_FAILED], ts) < 0) {
		strcpy(job->is[FIELD_FAILURES], "0");
		job->is[FIELD_FAILED][0] = '\0';
	}
	if (strcmp(job->is[FIELD_CHANGED], ts) < 0)
		job->is[FIELD_CHANGED][0] = '\0';
}

static void success_add(struct folded *job, const struct run *run)
{
	strcpy(job->is[FIELD_EXIT], "0");
	if (is_watched(job) && *run->early_ts &&
		json_moment(job->is[FIELD_ENDED]) - json_moment(run->early_ts) >
			atoll(job->is[FIELD_OVERDUE])) {
		old_success_add(job, run->early_ts);
		return;
	}
	json_value(run->line, "ts", job->is[FIELD_SUCCESS]);
	strcpy(job->is[FIELD_FAILURES], "0");
	job->is[FIELD_CHANGED][0] = job->is[FIELD_FAILED][0] = '\0';
	ack_end(job);
}

static void alarm_add(struct fold *fold, struct folded *job, const struct run *run)
{
	char *failures = job->is[FIELD_FAILURES];

	snprintf(failures, FOLD_VALUE, "%d", atoi(failures) + (run->letter == 'f'));
	if (fold->rules >= TROUBLE_RULES)
		json_value(run->line, "ts", job->is[FIELD_FAILED]);
	ack_end(job);
	fold->alarms += is_watched(job);
}

static void run_add(struct fold *fold, struct folded *job, const struct run *run)
{
	static const char *const keys[] = {
		"ts", "held_ms", "event", "reason", "exit", "signal", "token", "owner", "host"};
	char *runs = job->is[FIELD_RUNS];

	strncat(runs, &run->letter, 1);
	if (strlen(runs) > RUNS)
		memmove(runs, runs + 1, RUNS + 1);
	for (enum field field = FIELD_ENDED; field <= FIELD_HOST; field++)
		json_value(run->line, keys[field - FIELD_ENDED], job->is[field]);
	if (run->letter == 's')
		success_add(job, run);
	else if (run->alarms)
		alarm_add(fold, job, run);
}

static void run_fold(struct fold *fold, struct run run, unsigned uid)
{
	const bool begins = run.alarms || run.letter == 's';
	char name[FOLD_VALUE];

	for (unsigned i = 0; json_name(run.line, i, name) && !strchr(name, '/'); i++) {
		if (is_visit(run.line, name))
			continue;
		struct folded *job =
			begins ? job_begin(fold, name, uid) : fold_find(fold, name, uid);

		if (!job)
			continue;
		const struct folded before = *job;

		job_remove(fold, job);
		run_add(fold, job_append(fold, before), &run);
	}
}

/* A failure counts at once, and a success when its hold ends. */
static void outcome_fold(struct fold *fold, struct json line, unsigned uid)
{
	struct fold_hold *hold = hold_of(fold, line);

	if (!hold)
		return;
	hold->early = outcome_of(line);
	json_value(line, "ts", hold->early_ts);
	if (hold->early == 'f')
		run_fold(fold, run_of(fold, line, hold), uid);
}

static void end_fold(struct fold *fold, struct json line, unsigned uid)
{
	struct fold_hold *found = hold_of(fold, line);
	const struct fold_hold hold = found ? *found : (struct fold_hold){0};

	if (found)
		*found = fold->holds[--fold->n_holds];
	if (fold->rules >= FIRST_RULES && !json_number(line, "returned") && hold.early != 'f')
		run_fold(fold, run_of(fold, line, &hold), uid);
}

/* An acknowledgement that has run out does not come back with a longer time. */
static void watch_fold(struct fold *fold, struct json line, unsigned uid)
{
	char name[FOLD_VALUE], ts[FOLD_VALUE];

	json_value(line, "ts", ts);
	for (unsigned i = 0; json_name(line, i, name); i++) {
		if (fold_watches(fold, name, uid, json_number(line, "overdue_ms")))
			continue;
		struct folded *job = job_begin(fold, name, uid);

		if (!is_watched(job) && !fold_has_room(fold, uid)) {
			strcpy((job ? job : job_add(fold, name, uid))->is[FIELD_WANTS], "true");
			continue;
		}
		job->is[FIELD_WANTS][0] = '\0';
		if (!fold_is_acked(job, ts))
			ack_end(job);
		json_value(line, "overdue_ms", job->is[FIELD_OVERDUE]);
		if (!job->is[FIELD_CHANGED][0])
			strcpy(job->is[FIELD_CHANGED], ts);
	}
}

static void denial_fold(struct fold *fold, struct json line, unsigned uid)
{
	char name[FOLD_VALUE], reason[FOLD_VALUE];

	json_value(line, "reason", reason);
	if (json_number(line, "cooldown") || strcmp(reason, "permission") == 0)
		return;
	for (unsigned i = 0; json_name(line, i, name); i++) {
		struct folded *job = fold_find(fold, name, uid);

		if (!is_watched(job) || is_visit(line, name))
			continue;
		json_value(line, "ts", job->is[FIELD_REFUSED]);
		strcpy(job->is[FIELD_REFUSAL], reason);
	}
}

/* A checkpoint leaves out a user of 0. */
static void ack_fold(struct fold *fold, struct json line, unsigned uid)
{
	char name[FOLD_VALUE];

	json_name(line, 0, name);
	struct folded *job = fold_find(fold, name, (unsigned)json_number(line, "job_uid"));

	if (!is_watched(job))
		return;
	ack_end(job);
	json_value(line, "ts", job->is[FIELD_ACKED]);
	if (uid != 0)
		json_value(line, "uid", job->is[FIELD_ACKER]);
}

static void forget_fold(struct fold *fold, struct json line, unsigned uid)
{
	char name[FOLD_VALUE], user[FOLD_VALUE];

	json_name(line, 0, name);
	if (json_value(line, "job_uid", user))
		uid = (unsigned)atoi(user);
	for (struct folded *job;
		(job = fold_find(fold, name, json_number(line, "all") ? ANYBODY : uid));)
		job_remove(fold, job);
}

/* Holds from before the rise to VISITOR_RULES stay runs. */
static void settings_fold(struct fold *fold, struct json line)
{
	char limit[FOLD_VALUE], *slash;

	for (unsigned i = 0; fold->rules < VISITOR_RULES && i < fold->n_holds; i++)
		fold->holds[i].job = json_number(line, "rules") >= VISITOR_RULES;
	fold->rules = json_number(line, "rules");
	fold->user_max = fold->total_max = UINT_MAX;
	if (!json_value(line, "max_jobs", limit))
		return;
	fold->user_max = strtoul(limit, &slash, 10);
	fold->total_max = strtoul(slash + 1, NULL, 10);
}

void fold_line(struct fold *fold, struct json line)
{
	const unsigned uid = (unsigned)json_number(line, "uid");

	if (json_event_is(line, "acquire"))
		fold_hold_begin(fold, line);
	else if (json_event_is(line, "renew"))
		renewal_fold(fold, line);
	else if (json_event_is(line, "outcome"))
		outcome_fold(fold, line, uid);
	else if (json_event_is(line, "ack"))
		ack_fold(fold, line, uid);
	else if (json_ends_hold(line))
		end_fold(fold, line, uid);
	else if (json_event_is(line, "watch"))
		watch_fold(fold, line, uid);
	else if (json_event_is(line, "deny"))
		denial_fold(fold, line, uid);
	else if (json_event_is(line, "job-forget"))
		forget_fold(fold, line, uid);
	else if (json_event_is(line, "settings") || json_event_is(line, "checkpoint"))
		settings_fold(fold, line);
}
