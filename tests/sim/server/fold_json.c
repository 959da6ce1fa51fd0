/* Parses audit lines, checkpoints and jobs.json for the reference model in fold.h. The parser relies on the fact that no
 * JSON string in a simulation contains an escape or a brace. */
#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "fold.h"

enum form { IN_VIEW, IN_CHECKPOINT, FORMS };

static const char *const keys[FIELDS][FORMS] = {
	[FIELD_NAME] = {"name", "name"},
	[FIELD_UID] = {"uid", "uid"},
	[FIELD_RUNS] = {"runs", "runs"},
	[FIELD_FAILURES] = {"failures", "failures"},
	[FIELD_SUCCESS] = {"last_success_ts", "success"},
	[FIELD_ENDED] = {"ended_ts", "ts"},
	[FIELD_HELD] = {"held_ms", "held_ms"},
	[FIELD_EVENT] = {"event", "ended"},
	[FIELD_REASON] = {"reason", "reason"},
	[FIELD_EXIT] = {"exit", "exit"},
	[FIELD_SIGNAL] = {"signal", "signal"},
	[FIELD_TOKEN] = {"token", "token"},
	[FIELD_OWNER] = {"owner", "owner"},
	[FIELD_HOST] = {"host", "ran_on"},
	[FIELD_OVERDUE] = {"overdue_ms", "overdue_ms"},
	[FIELD_CHANGED] = {"changed_ts", "since"},
	[FIELD_REFUSED] = {"refused_ts", "refused"},
	[FIELD_REFUSAL] = {"refusal", "refusal"},
	[FIELD_WANTS] = {"wants_watch", "wants_watch"},
	[FIELD_FAILED] = {"failed_ts", "failed_ts"},
	[FIELD_ACKED] = {"acked_ts", "acked_ts"},
	[FIELD_ACKER] = {"acked_uid", "acked_uid"},
};

static int digits(const char *text, int count)
{
	int number = 0;

	while (count-- > 0)
		number = number * 10 + *text++ - '0';
	return number;
}

long long json_moment(const char *text)
{
	int y = digits(text, 4), mo = digits(text + 5, 2), d = digits(text + 8, 2);

	y -= mo <= 2;
	long long era = y / 400, yoe = y - era * 400;
	long long doy = (153 * (mo + (mo > 2 ? -3 : 9)) + 2) / 5 + d - 1;
	long long days = era * 146097 + yoe * 365 + yoe / 4 - yoe / 100 + doy - 719468;

	return (((days * 24 + digits(text + 11, 2)) * 60 + digits(text + 14, 2)) * 60 +
		       digits(text + 17, 2)) *
		1000 +
		digits(text + 20, 3);
}

/* Returns where the first value with this key begins, or NULL. */
static const char *value_find(struct json json, const char *key)
{
	const size_t len = strlen(key);
	const char *end = json.at + json.len;

	for (const char *at = json.at; (at = memchr(at, ':', (size_t)(end - at))); at++) {
		if ((size_t)(at - json.at) < len + 2)
			continue;
		const char *word = at - 1 - len;

		if (word[-1] == '"' && *word == *key && at[-1] == '"' &&
			memcmp(word, key, len) == 0)
			return at + 1;
	}
	return NULL;
}

static void value_copy(const char *at, char value[FOLD_VALUE])
{
	const bool quoted = *at == '"';
	size_t len = 0;

	for (at += quoted; quoted ? *at != '"' : *at != ',' && *at != '}'; at++)
		if (len < FOLD_VALUE - 1)
			value[len++] = *at;
	value[len] = '\0';
}

bool json_value(struct json json, const char *key, char value[FOLD_VALUE])
{
	const char *at = value_find(json, key);

	*value = '\0';
	if (!at || *at == 'n')
		return false;
	value_copy(at, value);
	return true;
}

unsigned long long json_number(struct json json, const char *key)
{
	const char *at = value_find(json, key);

	return at ? strtoull(at, NULL, 10) : 0;
}

bool json_event_is(struct json line, const char *event)
{
	char value[FOLD_VALUE];

	return json_value(line, "event", value) && strcmp(value, event) == 0;
}

bool json_ends_hold(struct json line)
{
	return json_event_is(line, "release") || json_event_is(line, "auto-prune") ||
		json_event_is(line, "stale-break") || json_event_is(line, "force-break");
}

bool json_name(struct json line, unsigned index, char name[FOLD_VALUE])
{
	const char *at = value_find(line, "names");

	if (!at)
		return index == 0 && json_value(line, "name", name);
	for (; index > 0 && *at != ']'; index--)
		at += 1 + strcspn(at + 1, ",]");
	if (*at != ']')
		value_copy(at + 1, name);
	return *at != ']';
}

/* Steps through the objects of an array. Begin with an empty `object`. Returns false at the end. */
static bool object_next(struct json whole, const char *key, struct json *object)
{
	const char *at = object->at ? object->at + object->len : value_find(whole, key);
	int depth = 0;

	if (!at || *at == ']' || at[1] != '{')
		return false;
	*object = (struct json){at + 1, 0};
	do {
		depth += (object->at[object->len] == '{') - (object->at[object->len] == '}');
		object->len++;
	} while (depth > 0);
	return true;
}

/* A checkpoint leaves out a count of 0 and its own host, and has zeros for the last run of a job without one. */
static struct folded job_read(struct json whole, struct json object, enum form form)
{
	struct folded job = {0};

	for (enum field field = 0; field < FIELDS; field++)
		json_value(object, keys[field][form], job.is[field]);
	if (form == IN_VIEW)
		return job;
	if (!job.is[FIELD_FAILURES][0])
		strcpy(job.is[FIELD_FAILURES], "0");
	if (job.is[FIELD_WANTS][0])
		strcpy(job.is[FIELD_WANTS], "true");
	if (!job.is[FIELD_HOST][0])
		json_value(whole, "host", job.is[FIELD_HOST]);
	for (enum field field = FIELD_ENDED; !job.is[FIELD_RUNS][0] && field <= FIELD_HOST; field++)
		job.is[field][0] = '\0';
	return job;
}

static const char *job_differs(struct fold *fold, const struct folded *job, enum form form)
{
	static char words[256];
	const char *name = job->is[FIELD_NAME], *uid = job->is[FIELD_UID];
	const struct folded *right = fold_find(fold, name, (unsigned)atoi(uid));
	const enum field end = form == IN_VIEW ? FIELD_FAILED : FIELDS;
	enum field field = 0;

	while (right && field < end && strcmp(job->is[field], right->is[field]) == 0)
		field++;
	if (field == end)
		return NULL;
	snprintf(words, sizeof(words), "%s of user %s has %s '%s' instead of '%s'", name, uid,
		keys[field][IN_VIEW], job->is[field], right ? right->is[field] : "no record");
	return words;
}

static bool is_true(struct json object, const char *key)
{
	char value[FOLD_VALUE];

	return json_value(object, key, value) && strcmp(value, "true") == 0;
}

/* Only a success or an acknowledgement ends trouble. The only `ts` in a record is that of the acknowledgement. */
static const char *verdict_differs(struct fold *fold, struct json view, struct json object)
{
	char name[FOLD_VALUE], now[FOLD_VALUE], acked_ts[FOLD_VALUE];

	json_value(view, "now", now);
	json_value(object, "name", name);
	json_value(object, "ts", acked_ts);
	const struct folded *job = fold_find(fold, name, (unsigned)json_number(object, "uid"));
	const bool acked = fold_is_acked(job, now);
	const bool late = is_true(object, "overdue") && !is_true(object, "excused");

	if (strcmp(acked_ts, acked ? job->is[FIELD_ACKED] : "") != 0)
		return "a record has a wrong `acked`";
	if (is_true(object, "untold") !=
		(job->is[FIELD_FAILED][0] && !json_number(object, "failures")))
		return "a record has a wrong `untold`";
	if (is_true(object, "trouble") != (!acked && (late || fold_has_failed(job))))
		return "a record has a wrong `trouble`";
	return NULL;
}

static const char *jobs_differ(struct fold *fold, struct json whole, enum form form)
{
	unsigned count = 0;

	for (struct json object = {0}; object_next(whole, "jobs", &object); count++) {
		const struct folded job = job_read(whole, object, form);
		const char *words = job_differs(fold, &job, form);

		if (!words && form == IN_VIEW)
			words = verdict_differs(fold, whole, object);
		if (words)
			return words;
	}
	if (count == fold->n_jobs)
		return NULL;
	return count < fold->n_jobs ? "a record is missing" : "a record is there twice";
}

const char *fold_differs_from_view(struct fold *fold, struct json view)
{
	return jobs_differ(fold, view, IN_VIEW);
}

const char *fold_differs_from_checkpoint(struct fold *fold, struct json line)
{
	return jobs_differ(fold, line, IN_CHECKPOINT);
}

void fold_adopt(struct fold *fold, struct json line)
{
	fold->n_jobs = fold->n_holds = 0;
	for (struct json object = {0}; object_next(line, "holds", &object);)
		fold_hold_begin(fold, object);
	for (struct json object = {0}; object_next(line, "jobs", &object);) {
		assert(fold->n_jobs < FOLD_JOBS);
		fold->jobs[fold->n_jobs++] = job_read(line, object, IN_CHECKPOINT);
	}
}
