/* See fold.h: what each line does to the records. */
#include "fold.h"

#include <assert.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define RUNS 16       /* that a record keeps */
#define FIRST_RULES 5 /* that have records */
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
		count += is_of(job, uid) && (!only_watched || is_watched(job));
	return count;
}

static bool has_room(struct fold *fold, unsigned uid)
{
	return jobs_count(fold, uid, true) < fold->user_max &&
		(uid == 0 || jobs_count(fold, ANYBODY, true) < fold->total_max);
}

bool fold_watches(struct fold *fold, const char *name, unsigned uid, unsigned long long overdue_ms)
{
	const struct folded *job = fold_find(fold, name, uid);

	if (!is_watched(job))
		return !has_room(fold, uid);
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

/* Removes the oldest records without a watch, until one more fits. */
static void room_make(struct fold *fold, unsigned uid, unsigned long most)
{
	for (struct folded *job = fold->jobs; jobs_count(fold, uid, false) >= most;)
		if (is_of(job, uid) && !is_watched(job))
			job_remove(fold, job);
		else
			job++;
}

/* Returns the record of a job. Begins one if there is none, or returns NULL without room. */
static struct folded *job_begin(struct fold *fold, const char *name, unsigned uid)
{
	struct folded *job = fold_find(fold, name, uid), fresh = {0};

	if (job || !has_room(fold, uid))
		return job;
	room_make(fold, uid, fold->user_max);
	if (uid != 0)
		room_make(fold, ANYBODY, fold->total_max);
	strcpy(fresh.is[FIELD_NAME], name);
	snprintf(fresh.is[FIELD_UID], FOLD_VALUE, "%u", uid);
	strcpy(fresh.is[FIELD_FAILURES], "0");
	return job_append(fold, fresh);
}

static void lease_begin(struct fold *fold, struct json line)
{
	char kind[FOLD_VALUE];

	if (!json_value(line, "kind", kind) || strcmp(kind, "lease") != 0)
		return;
	assert(fold->n_leases < FOLD_LEASES);
	fold->leases[fold->n_leases++] = json_number(line, "token");
}

/* Returns true if a hold that ends was a lease. */
static bool lease_end(struct fold *fold, unsigned long long token)
{
	for (unsigned i = 0; i < fold->n_leases; i++)
		if (fold->leases[i] == token) {
			fold->leases[i] = fold->leases[--fold->n_leases];
			return true;
		}
	return false;
}

/* Returns the letter for the run that a line ends. An ordinary lease is not lost when it expires or is broken. */
static char result_of(struct json line, bool lease)
{
	char value[FOLD_VALUE];

	if (json_number(line, "signal"))
		return 'f';
	if (json_value(line, "exit", value))
		return strcmp(value, "0") == 0 ? 's' : 'f';
	if (json_value(line, "reason", value))
		return strcmp(value, "gone") == 0 || strcmp(value, "reboot") == 0 ? 'f' : 'u';
	json_value(line, "owner", value);
	return json_event_is(line, "release") || (lease && !strstr(value, ":grace-")) ? 'u' : 'f';
}

static void run_add(struct folded *job, struct json line, char result)
{
	static const char *const keys[] = {
		"ts", "held_ms", "event", "reason", "exit", "signal", "token", "owner", "host"};
	char *runs = job->is[FIELD_RUNS], *failures = job->is[FIELD_FAILURES];

	strncat(runs, &result, 1);
	if (strlen(runs) > RUNS)
		memmove(runs, runs + 1, RUNS + 1);
	for (enum field field = FIELD_ENDED; field <= FIELD_HOST; field++)
		json_value(line, keys[field - FIELD_ENDED], job->is[field]);
	snprintf(failures, FOLD_VALUE, "%d", result == 's' ? 0 : atoi(failures) + (result == 'f'));
	if (result != 's')
		return;
	json_value(line, "ts", job->is[FIELD_SUCCESS]);
	job->is[FIELD_CHANGED][0] = '\0';
}

static void end_fold(struct fold *fold, struct json line, unsigned uid)
{
	const char result = result_of(line, lease_end(fold, json_number(line, "token")));
	char name[FOLD_VALUE];

	if (fold->rules < FIRST_RULES || json_number(line, "returned"))
		return;
	for (unsigned i = 0; json_name(line, i, name) && !strchr(name, '/'); i++) {
		struct folded *job =
			result == 'u' ? fold_find(fold, name, uid) : job_begin(fold, name, uid);

		if (!job)
			continue;
		const struct folded before = *job;

		job_remove(fold, job);
		run_add(job_append(fold, before), line, result);
	}
}

static void watch_fold(struct fold *fold, struct json line, unsigned uid)
{
	char name[FOLD_VALUE];

	for (unsigned i = 0; json_name(line, i, name); i++) {
		if (fold_watches(fold, name, uid, json_number(line, "overdue_ms")))
			continue;
		struct folded *job = job_begin(fold, name, uid);

		json_value(line, "overdue_ms", job->is[FIELD_OVERDUE]);
		if (!job->is[FIELD_CHANGED][0])
			json_value(line, "ts", job->is[FIELD_CHANGED]);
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

		if (!is_watched(job))
			continue;
		json_value(line, "ts", job->is[FIELD_REFUSED]);
		strcpy(job->is[FIELD_REFUSAL], reason);
	}
}

static void forget_fold(struct fold *fold, struct json line, unsigned uid)
{
	char name[FOLD_VALUE];

	json_name(line, 0, name);
	for (struct folded *job;
		(job = fold_find(fold, name, json_number(line, "all") ? ANYBODY : uid));)
		job_remove(fold, job);
}

static void settings_fold(struct fold *fold, struct json line)
{
	char limit[FOLD_VALUE], *slash;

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
		lease_begin(fold, line);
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
