/* The records of jobs. A job is the runs of one name by one user. rules/jobs.h says what changes a record. */
#ifndef CORE_JOB_H
#define CORE_JOB_H

#include "core/base/list.h"
#include "core/base/tree.h"
#include "record.h"

struct engine;
struct user;

/* How long the record of a job without a watch is kept after the job's last run. */
#define JOB_KEEP_MS (30LL * 24 * 3600 * 1000)

/* How long the job record of a declared watch is kept after its file is removed, in case the name is declared again. */
#define JOB_REMOVED_MS 60000

/* The pseudo uid under which the job record of a declared watch is stored. That record has the runs of all users. */
#define JOB_DECLARED UINT32_MAX

/* The letters in job_past::runs, for a run that succeeded, failed, or ended without an outcome. */
#define RUN_SUCCEEDED 's'
#define RUN_FAILED 'f'
#define RUN_UNTOLD 'u'

/* The record of a job. Its points in time are in milliseconds since 1970, and 0 stands for never. */
struct job {
	struct tree_node by_key;
	/* Links in jobs::unwatched and user::unwatched. A job with a watch is in neither list. */
	struct list of_all, of_user;
	struct user *user;
	uint64_t overdue_ms; /* the watch: the longest time without a success; 0: none */
	int64_t changed_ms;  /* when the watch was first set or changed since the last success */
	/* For a declared watch, the lowest token whose grant counts as a run; 0 for any other job. */
	uint64_t first_token;
	struct job_past past;
	struct {
		int64_t ended_ms;
		uint64_t token, held_ms;
		uint32_t outcome; /* the last run's exit code or signal, encoded as in outcome.h */
		enum reason reason; /* why the last run's hold was pruned, if it was */
		char owner[OWNER_MAX + 1];
	} last; /* the job's last run; valid only if past.runs is not empty */
	char name[];
};

struct jobs {
	struct tree by_key;    /* all struct job, sorted by name and then by uid */
	struct list unwatched; /* the jobs without a watch, in the order of their last runs */
	uint32_t watches;
	/* Number of log lines that have put a watched job in trouble, see engine_alarms(). */
	uint64_t alarms;
	/* The record that job_reserve() has allocated in advance, or NULL; freed with the table. */
	struct job *spare;
	/* The members below copy the settings as of the last log line that was applied. engine::settings may be newer. */
	bool kept;      /* the version of the rules keeps records of jobs */
	bool version_6; /* the version of the rules is 6 or later */
	uint32_t user_max, total_max;
};

/* jobs_init() makes the empty table of jobs in a new engine. jobs_finish() frees all its records. */
void jobs_init(struct engine *engine);
void jobs_finish(struct engine *engine);

/* Returns the record of a job, or NULL. */
struct job *job_find(const struct engine *engine, const char *name, uint32_t uid);

/* Returns the record of the watch that is declared for a name, or NULL. */
struct job *job_declared(const struct engine *engine, const char *name);

/* Returns the job record whose watch covers this user's runs of a name: that of the declared watch, or else the user's
 * own. Returns NULL if there is no watch. */
struct job *job_watched(const struct engine *engine, const char *name, uint32_t uid);

/* Returns the uid of a job's user. For a declared watch, returns the owner of its file in declared/. */
uint32_t job_uid(const struct engine *engine, const struct job *job);

/* Returns true for the record of a declared watch that was removed. It has no watch, and no user sees it. */
static inline bool job_is_hidden(const struct job *job)
{
	return job->past.former_ms != 0;
}

/* Steps through the records of a name, or with NULL of all names. Begin with a `job` of NULL. Returns NULL at the end. */
struct job *job_after(const struct engine *engine, const char *name, const struct job *job);

/* Returns the next job record after `job` that matches `key` and is neither hidden nor stale. A NULL `key` matches all
 * records. Begin with a `job` of NULL. Returns NULL at the end. */
struct job *job_shown_after(const struct engine *engine, const struct job_key *key,
	const struct job *job, int64_t now_ms);

/* Returns true if a record has no watch, and its last run or its removal is too long ago. It then counts as gone. */
bool job_is_stale(const struct job *job, int64_t now_ms);

/* Returns true if max_jobs allows a user one more job record. Records without a watch do not count, since they can be
 * evicted. */
bool job_has_room(const struct engine *engine, uint32_t uid);

/* Makes room for `newest`, the job record that was just added. Removes stale records, and then the oldest records without
 * a watch until max_jobs is met. job_has_room() must be true. */
void jobs_evict(struct engine *engine, const struct job *newest, int64_t now_ms);

/* Returns an empty job record that is not in the table. Pass it to job_enter() or to free(3). Returns NULL if there is no
 * memory. */
struct job *job_alloc(struct engine *engine, const char *name);

/* Allocates all that one declared watch needs, so that job_declare() cannot fail. Returns false without memory. */
bool job_reserve(struct engine *engine);

/* Adds the job record of a declared watch to the table, and returns it. Call job_reserve() before, and job_watch()
 * next. */
struct job *job_declare(struct engine *engine, const char *name, uint64_t first_token);

/* Adds a record from job_alloc() to the table, as the newest. The table must have no record for this name and user
 * yet. */
void job_enter(struct engine *engine, struct job *job, struct user *user);

/* Moves a job to the end of the lists of unwatched jobs after a run, so that it is evicted last. Does nothing to a
 * watched job. */
void job_touch(struct engine *engine, struct job *job);

/* Sets job::overdue_ms. With 0 it ends the watch. */
void job_watch(struct engine *engine, struct job *job, uint64_t overdue_ms);

/* Removes and frees a record. */
void job_destroy(struct engine *engine, struct job *job);

#endif
