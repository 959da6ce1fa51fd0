/* See job.h. */
#include "job.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "core/base/precondition.h"
#include "declared.h"
#include "state.h"

struct key {
	const char *name;
	uint32_t uid;
};

static struct job *job_at(const struct tree_node *node)
{
	return node ? container_of(node, struct job, by_key) : NULL;
}

static int job_compare(const void *wanted, const struct tree_node *node)
{
	const struct key *key = wanted;
	const struct job *job = job_at(node);
	const int order = strcmp(key->name, job->name);

	return order ? order : (key->uid > job->user->uid) - (key->uid < job->user->uid);
}

void jobs_init(struct engine *engine)
{
	tree_init(&engine->jobs.by_key, job_compare);
	list_init(&engine->jobs.unwatched);
}

void jobs_finish(struct engine *engine)
{
	struct job *job;

	while ((job = job_after(engine, NULL, NULL)))
		job_destroy(engine, job);
	free(engine->jobs.spare);
}

struct job *job_find(const struct engine *engine, const char *name, uint32_t uid)
{
	return job_at(tree_find(&engine->jobs.by_key, &(struct key){name, uid}));
}

struct job *job_declared(const struct engine *engine, const char *name)
{
	struct job *job =
		engine->declared.entries.root ? job_find(engine, name, JOB_DECLARED) : NULL;

	return job && !job_is_hidden(job) ? job : NULL;
}

struct job *job_watched(const struct engine *engine, const char *name, uint32_t uid)
{
	struct job *job = job_declared(engine, name);

	if (!job)
		job = job_find(engine, name, uid);
	return job && job->overdue_ms ? job : NULL;
}

static bool admits_visitors(const struct engine *engine, const struct job *job)
{
	return !job->first_token && settings_have_version_7(&engine->settings);
}

void jobs_no_run_of(
	const struct engine *engine, const char *names, uint32_t uid, char no_run_of[SPEC_MAX + 1])
{
	char name[NAME_MAX_LEN + 1], *at = no_run_of;

	*at = '\0';
	while (names_next(&names, name)) {
		const struct job *job = job_watched(engine, name, uid);

		if (job && admits_visitors(engine, job))
			at = stpcpy(stpcpy(at, at > no_run_of ? "+" : ""), name);
	}
}

bool job_has_claim(const struct engine *engine, const struct job *job, const struct claim *claim)
{
	return (job->first_token || claim->user == job->user) &&
		(claim->job || !admits_visitors(engine, job));
}

uint32_t job_uid(const struct engine *engine, const struct job *job)
{
	struct declaration found;

	if (job->first_token && declaration_named(engine, job->name, &found))
		return found.entry->node->uid;
	return job->user->uid;
}

struct job *job_after(const struct engine *engine, const char *name, const struct job *job)
{
	const struct key first = {name ? name : "", 0};
	struct job *next =
		job_at(job ? tree_next(&job->by_key) : tree_from(&engine->jobs.by_key, &first));

	return next && (!name || strcmp(next->name, name) == 0) ? next : NULL;
}

struct job *job_shown_after(const struct engine *engine, const struct job_key *key,
	const struct job *job, int64_t now_ms)
{
	struct job *next;

	for (; (next = job_after(engine, key ? key->name : NULL, job)); job = next)
		if (!job_is_hidden(next) && !job_is_stale(next, now_ms) &&
			(!key || !key->has_uid || job_uid(engine, next) == key->uid))
			break;
	return next;
}

bool job_is_stale(const struct job *job, int64_t now_ms)
{
	if (job_is_hidden(job))
		return now_ms - job->past.removed_ms > JOB_REMOVED_MS;
	return !job->overdue_ms && !job->wants_watch && now_ms - job->last.ended_ms > JOB_KEEP_MS;
}

bool job_has_room(const struct engine *engine, uint32_t uid)
{
	const struct user *user = user_find(engine, uid);

	return (user ? user->watches : 0) < engine->jobs.user_max &&
		(uid == 0 || engine->jobs.watches < engine->jobs.total_max);
}

static struct job *oldest_of_all(const struct engine *engine)
{
	assert(!list_empty(&engine->jobs.unwatched));
	return container_of(engine->jobs.unwatched.next, struct job, of_all);
}

static struct job *oldest_of(const struct user *user)
{
	assert(!list_empty(&user->unwatched));
	return container_of(user->unwatched.next, struct job, of_user);
}

/* Returns true if a user has too many records, of which `watched` more are about to get a watch. The default of max_jobs
 * is high so that every watch fits. Names that are used only once would fill that room too, and enlarge each checkpoint,
 * so under the default the unwatched records have a lower limit. */
static bool user_is_crowded(const struct jobs *jobs, const struct user *user, uint32_t watched)
{
	const uint32_t count = user->has[LIMIT_JOBS] - user->wanting;

	precondition(user->has[LIMIT_JOBS] >= user->wanting + user->watches + watched);
	return count > jobs->user_max ||
		(jobs->version_7 && jobs->user_max == WATCHES_OF_USER &&
			count - user->watches - watched > JOBS_OF_USER);
}

/* Like user_is_crowded(), for all users together. */
static bool all_are_crowded(const struct engine *engine, uint32_t watched)
{
	const struct jobs *jobs = &engine->jobs;
	const uint32_t count = engine->has[LIMIT_JOBS] - jobs->wanting;

	precondition(engine->has[LIMIT_JOBS] >= jobs->wanting + jobs->watches + watched);
	return count > jobs->total_max ||
		(jobs->version_7 && jobs->total_max == WATCHES_OF_ALL &&
			count - jobs->watches - watched > JOBS_OF_ALL);
}

void jobs_evict(struct engine *engine, const struct job *newest, bool watched, int64_t now_ms)
{
	const struct jobs *jobs = &engine->jobs;
	const struct user *user = newest->user;

	assert(job_has_room(engine, user->uid) && jobs->unwatched.prev == &newest->of_all);
	while (oldest_of_all(engine) != newest && job_is_stale(oldest_of_all(engine), now_ms))
		job_destroy(engine, oldest_of_all(engine));
	while (user_is_crowded(jobs, user, watched))
		job_destroy(engine, oldest_of(user));
	while (user->uid != 0 && all_are_crowded(engine, watched))
		job_destroy(engine, oldest_of_all(engine));
}

static struct job *job_init(struct job *job, const char *name)
{
	*job = (struct job){0};
	strcpy(job->name, name);
	list_init(&job->of_all);
	list_init(&job->of_user);
	return job;
}

struct job *job_alloc(struct engine *engine, const char *name)
{
	struct job *job = engine_alloc(engine, sizeof(*job) + strlen(name) + 1);

	return job ? job_init(job, name) : NULL;
}

bool job_reserve(struct engine *engine)
{
	if (!engine->jobs.spare)
		engine->jobs.spare = engine_alloc(engine, sizeof(struct job) + NAME_MAX_LEN + 1);
	return engine->jobs.spare && user_get(engine, JOB_DECLARED);
}

struct job *job_declare(struct engine *engine, const char *name, uint64_t first_token)
{
	precondition(engine->jobs.spare && user_find(engine, JOB_DECLARED));
	struct job *job = job_init(engine->jobs.spare, name);

	engine->jobs.spare = NULL;
	job->first_token = first_token;
	job_enter(engine, job, user_get(engine, JOB_DECLARED));
	return job;
}

void job_enter(struct engine *engine, struct job *job, struct user *user)
{
	assert(!job_find(engine, job->name, user->uid));
	job->user = user;
	user_add(engine, user, LIMIT_JOBS, 1);
	tree_insert(&engine->jobs.by_key, &(struct key){job->name, user->uid}, &job->by_key);
	job_touch(engine, job);
}

struct job *job_create(struct engine *engine, const char *name, uint32_t uid)
{
	struct job *job = job_alloc(engine, name);
	struct user *user = job ? user_get(engine, uid) : NULL;

	if (!user) {
		free(job);
		return NULL;
	}
	job_enter(engine, job, user);
	return job;
}

static void job_unlist(struct job *job)
{
	list_remove(&job->of_all);
	list_remove(&job->of_user);
}

void job_touch(struct engine *engine, struct job *job)
{
	precondition(!job->overdue_ms || !job->wants_watch);
	if (job->overdue_ms || job->wants_watch)
		return;
	job_unlist(job);
	list_add_before(&engine->jobs.unwatched, &job->of_all);
	list_add_before(&job->user->unwatched, &job->of_user);
}

void job_watch(struct engine *engine, struct job *job, uint64_t overdue_ms)
{
	const uint32_t more = (uint32_t)((overdue_ms > 0) - (job->overdue_ms > 0));

	precondition(!job->overdue_ms || (job->user->watches > 0 && engine->jobs.watches > 0));
	precondition(!job->wants_watch || (job->user->wanting > 0 && engine->jobs.wanting > 0));
	job->user->watches += more;
	engine->jobs.watches += more;
	job->user->wanting -= job->wants_watch;
	engine->jobs.wanting -= job->wants_watch;
	job->wants_watch = false;
	job->overdue_ms = overdue_ms;
	job_unlist(job);
	job_touch(engine, job);
}

void job_want(struct engine *engine, struct job *job)
{
	assert(!job->overdue_ms);
	job->user->wanting += !job->wants_watch;
	engine->jobs.wanting += !job->wants_watch;
	job->wants_watch = true;
	job_unlist(job);
}

void job_destroy(struct engine *engine, struct job *job)
{
	precondition(list_empty(&job->of_all) == (job->overdue_ms || job->wants_watch));
	job_watch(engine, job, 0);
	job_unlist(job);
	tree_remove(&engine->jobs.by_key, &job->by_key);
	precondition(job->user->has[LIMIT_JOBS] > job->user->watches + job->user->wanting);
	user_add(engine, job->user, LIMIT_JOBS, -1);
	user_put(engine, job->user);
	free(job);
}
