/* Stores one record for each job. A job is all runs under one lock name by one user. A job is watched if it has
 * `overdue=`, the longest time that it may go without a success. A declared watch is a file in declared/ with
 * `overdue=`. rules/jobs.h says what changes a record.
 *
 * From version 7 of the rules on, a request with neither `overdue=` nor `every=` is a visitor at each name that its own user
 * watches. A visitor only uses the lock, as a restore uses that of a backup, so nothing that happens to it changes the job's
 * record or health. A declared watch has no visitors. The watch may begin or end during the hold, and the watch at the end decides. */
#ifndef CORE_JOB_H
#define CORE_JOB_H

#include "core/base/list.h"
#include "core/base/run_result.h"
#include "core/base/tree.h"
#include "record.h"

struct claim;
struct engine;
struct user;

/* How long a job's record is kept after its last run, if the job has no `overdue=`. */
#define JOB_KEEP_MS (30LL * 24 * 3600 * 1000)

/* How long a job's record is kept after its declaration with `overdue=` is removed, in case the name is declared again. */
#define JOB_REMOVED_MS 60000

/* The pseudo uid of a job whose `overdue=` comes from a declaration. Such a job has one record for the runs of all
 * users. */
#define JOB_DECLARED UINT32_MAX

/* The most records that have job::wants_watch, for all users together. Beyond that, the record JOB_OVERFLOW stands
 * for all further jobs whose watch is refused. Old logs are replayed with this value, so never change it. */
#define JOBS_WANTING_MAX 1024

/* The record of a job. Its points in time are in milliseconds since 1970, and 0 stands for never. */
struct job {
	struct tree_node by_key;
	/* Links in the lists jobs::unwatched and user::unwatched. A job that has or wants a watch is in neither list. */
	struct list of_all, of_user;
	struct user *user;
	/* The longest time that the job may go without a success; 0 if the job is not watched. */
	uint64_t overdue_ms;
	/* The time of the first change to `overdue_ms` since the job's last success, or 0. */
	int64_t changed_ms;
	/* If a declaration sets this job's `overdue=`, only grants with at least this token count as runs. 0 for any
	 * other job. */
	uint64_t first_token;
	/* True if the job has asked for a watch, and has none because of the limit max_jobs. Such a record does not count
	 * towards that limit, and is never evicted and never expires, since it is the only sign of the missing watch. */
	bool wants_watch;
	struct job_past past;
	struct {
		int64_t ended_ms;
		uint64_t token, held_ms;
		uint32_t outcome; /* the last run's exit code or signal, encoded as in outcome.h */
		/* Why the daemon released the last run's lock by itself (auto-prune), if it did. */
		enum reason reason;
		char owner[OWNER_MAX + 1];
	} last; /* the job's last run; valid only if past.runs is not empty */
	char name[];
};

struct jobs {
	struct tree by_key; /* all struct job, sorted by name and then by uid */
	/* The jobs that neither have nor want a watch, in the order of their last runs. */
	struct list unwatched;
	uint32_t watches, wanting; /* the numbers of jobs that have a watch, and that want one */
	/* Number of failed runs of watched jobs so far. See engine_alarms(). */
	uint64_t alarms;
	/* The record that job_reserve() has allocated in advance, or NULL; freed with the table. */
	struct job *spare;
	/* The members below copy the settings as of the last log line that was applied. engine::settings may be newer. */
	bool kept;      /* true if the rules version is 5 or later, so that job records are kept */
	bool version_6; /* true if the rules version is 6 or later */
	bool version_7; /* true if the rules version is 7 or later */
	uint32_t user_max, total_max;
};

/* jobs_init() makes the empty table of jobs in a new engine. jobs_finish() frees all its records. */
void jobs_init(struct engine *engine);
void jobs_finish(struct engine *engine);

/* Returns the record of a job, or NULL. */
struct job *job_find(const struct engine *engine, const char *name, uint32_t uid);

/* Returns the job record of `name` if a declaration sets `overdue=` for that name. Otherwise returns NULL. */
struct job *job_declared(const struct engine *engine, const char *name);

/* Returns the watched job that counts the runs of `name` by the user `uid`, or NULL. A job whose `overdue=` comes from a
 * declaration takes precedence over the user's own. */
struct job *job_watched(const struct engine *engine, const char *name, uint32_t uid);

/* Writes those of `names` at which a request of `uid` with neither `overdue=` nor `every=` is a visitor, joined by '+'. */
void jobs_no_run_of(
	const struct engine *engine, const char *names, uint32_t uid, char no_run_of[SPEC_MAX + 1]);

/* Returns true if a claim on the name of a watched job belongs to that job, and not to a visitor or another user. */
bool job_has_claim(const struct engine *engine, const struct job *job, const struct claim *claim);

/* Returns the uid of a job's user. If the job's `overdue=` comes from a file in declared/, returns that file's owner. */
uint32_t job_uid(const struct engine *engine, const struct job *job);

/* Returns true if a job's record is kept only in case its removed declaration comes back. Users do not see such a
 * record. */
static inline bool job_is_hidden(const struct job *job)
{
	return job->past.former_ms != 0;
}

/* Returns the next job record after `job` that has this `name`, or NULL at the end. A NULL `name` matches all records.
 * Pass a `job` of NULL to get the first. */
struct job *job_after(const struct engine *engine, const char *name, const struct job *job);

/* Returns the next job record after `job` that matches `key` and is visible to users, or NULL at the end. A NULL `key`
 * matches all records. Pass a `job` of NULL to get the first. */
struct job *job_shown_after(const struct engine *engine, const struct job_key *key,
	const struct job *job, int64_t now_ms);

/* Returns true if a job's record has expired, and so counts as deleted. A job without `overdue=` expires JOB_KEEP_MS
 * after its last run, or JOB_REMOVED_MS after the removal of its declaration. */
bool job_is_stale(const struct job *job, int64_t now_ms);

/* Returns true if the limit max_jobs allows a user one more job record. Only watched jobs count, since the others can be
 * evicted. */
bool job_has_room(const struct engine *engine, uint32_t uid);

/* Makes room for `newest`, the job record that was just added. Removes expired records, and then the oldest unwatched
 * jobs while the limit max_jobs is exceeded. `watched` says that `newest` is about to get a watch. job_has_room() must be
 * true. */
void jobs_evict(struct engine *engine, const struct job *newest, bool watched, int64_t now_ms);

/* Returns an empty job record that is not in the table. Pass it to job_enter() or to free(3). Returns NULL if there is no
 * memory. */
struct job *job_alloc(struct engine *engine, const char *name);

/* Allocates memory in advance, so that the next job_declare() cannot fail. Returns false if out of memory. */
bool job_reserve(struct engine *engine);

/* Creates and returns the job record for a declaration with `overdue=`. Call job_reserve() first, and job_watch()
 * afterwards. */
struct job *job_declare(struct engine *engine, const char *name, uint64_t first_token);

/* Adds a record from job_alloc() to the table, as the newest. The table must have no record for this name and user
 * yet. */
void job_enter(struct engine *engine, struct job *job, struct user *user);

/* Adds an empty record to the table as job_enter() does, and returns it. Returns NULL if there is no memory. */
struct job *job_create(struct engine *engine, const char *name, uint32_t uid);

/* Marks a job as the most recently run, so that its record is evicted last. Does nothing to a job that has or wants
 * a watch, which is never evicted. */
void job_touch(struct engine *engine, struct job *job);

/* Sets job::overdue_ms, the longest time that the job may go without a success. With 0 the job is no longer watched.
 * Clears job::wants_watch. */
void job_watch(struct engine *engine, struct job *job, uint64_t overdue_ms);

/* Sets job::wants_watch of a job that has no watch. */
void job_want(struct engine *engine, struct job *job);

/* Removes and frees a record. */
void job_destroy(struct engine *engine, struct job *job);

#endif
