/* The records of jobs. A job is the runs of one name by one user. rules/jobs.h says what changes a record. */
#ifndef CORE_JOB_H
#define CORE_JOB_H

#include "core/base/list.h"
#include "core/base/tree.h"
#include "record.h"

struct engine;
struct user;

/* How long a record without a watch stays after its last run. */
#define JOB_KEEP_MS (30LL * 24 * 3600 * 1000)

/* How long the record of a declared watch waits for the next declaration of its name. */
#define JOB_REMOVED_MS 60000

/* The user in the key of a declared watch. That record has the runs of all users. */
#define JOB_DECLARED UINT32_MAX

/* The letters of job_past::runs. */
#define RUN_SUCCEEDED 's'
#define RUN_FAILED 'f'
#define RUN_UNTOLD 'u'

/* All times are in milliseconds since 1970, and 0 stands for never. */
struct job {
	struct tree_node by_key;
	struct list of_all, of_user; /* jobs::unwatched and user::unwatched; alone with a watch */
	struct user *user;
	uint64_t overdue_ms;  /* the watch: the longest time without a success; 0: none */
	int64_t changed_ms;   /* the first change of the watch since the last success */
	uint64_t first_token; /* of a declared watch: earlier grants do not count; else 0 */
	struct job_past past;
	struct {
		int64_t ended_ms;
		uint64_t token, held_ms;
		uint32_t outcome;   /* as in outcome.h */
		enum reason reason; /* of a prune */
		char owner[OWNER_MAX + 1];
	} last; /* counts if past::runs is not empty */
	char name[];
};

struct jobs {
	struct tree by_key;    /* of struct job, by name and then by user */
	struct list unwatched; /* of struct job, in the order of their last runs */
	uint32_t watches;
	uint64_t alarms;   /* see engine_alarms() */
	struct job *spare; /* owned, from job_reserve(); or NULL */
	/* The settings as of the last line that was applied. Those of the engine may be ahead. */
	bool kept;      /* the rules have jobs */
	bool version_6; /* see settings_have_version_6() */
	uint32_t user_max, total_max;
};

/* Makes an empty table, and frees all records. */
void jobs_init(struct engine *engine);
void jobs_finish(struct engine *engine);

/* Returns the record of a job, or NULL. */
struct job *job_find(const struct engine *engine, const char *name, uint32_t uid);

/* Returns the record of the watch that is declared for a name, or NULL. */
struct job *job_declared(const struct engine *engine, const char *name);

/* Returns the record whose watch is over the runs of this user: the declared one, or its own. Returns NULL if there is no watch. */
struct job *job_watched(const struct engine *engine, const char *name, uint32_t uid);

/* Returns the user of a job. That of a declared watch is the owner of its file. */
uint32_t job_uid(const struct engine *engine, const struct job *job);

/* Returns true for the record of a declared watch that was removed. It has no watch, and no user sees it. */
static inline bool job_is_hidden(const struct job *job)
{
	return job->past.former_ms != 0;
}

/* Steps through the records of a name, or with NULL of all names. Begin with a `job` of NULL. Returns NULL at the end. */
struct job *job_after(const struct engine *engine, const char *name, const struct job *job);

/* Does the same as job_after() for the records that users see at this time. A NULL `key` stands for all names. */
struct job *job_shown_after(const struct engine *engine, const struct job_key *key,
	const struct job *job, int64_t now_ms);

/* Returns true if a record has no watch, and its last run or its removal is too long ago. It then counts as gone. */
bool job_is_stale(const struct job *job, int64_t now_ms);

/* Returns true if a user can have one more record, if need be in place of one without a watch. */
bool job_has_room(const struct engine *engine, uint32_t uid);

/* Removes stale records, and then the oldest until the one that was just entered fits. job_has_room() must be true. */
void jobs_evict(struct engine *engine, const struct job *newest, int64_t now_ms);

/* Returns an empty record that is not in the table, to be entered or passed to free(3). Returns NULL without memory. */
struct job *job_alloc(struct engine *engine, const char *name);

/* Allocates all that one declared watch needs, so that job_declare() cannot fail. Returns false without memory. */
bool job_reserve(struct engine *engine);

/* Enters the record of a declared watch, which must get its job_watch() next. */
struct job *job_declare(struct engine *engine, const char *name, uint64_t first_token);

/* Enters such a record as the newest. The job must have none. */
void job_enter(struct engine *engine, struct job *job, struct user *user);

/* Makes a record the newest, after a run. */
void job_touch(struct engine *engine, struct job *job);

/* Sets job::overdue_ms. With 0 it ends the watch. */
void job_watch(struct engine *engine, struct job *job, uint64_t overdue_ms);

/* Removes and frees a record. */
void job_destroy(struct engine *engine, struct job *job);

#endif
