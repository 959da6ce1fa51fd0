/* The rows of the board of `lokt jobs`, made from jobs.json and status.json. Start reading the command here.
 *
 * This module decides which rows there are, and how healthy each job is. words.h makes their texts, from clauses.h and
 * cause.h. Neither this module nor words.h uses the mount. jobs.c prints the rows through print.h. */
#ifndef TOOLS_JOBS_ROWS_H
#define TOOLS_JOBS_ROWS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include <cjson/cJSON.h>

#include "client/policy.h"
#include "client/view.h"

enum health {
	HEALTH_OVERDUE, /* watched, and too long without a success; its last run may have failed too */
	HEALTH_FAILED,  /* a run has failed since the last success */
	HEALTH_EXCUSED, /* the job is overdue, but a freeze excuses that */
	HEALTH_OK,      /* the last run succeeded */
	/* The last run ended without an exit code. For a watched job, any such run of `lokt guard` since the last success
	 * counts. */
	HEALTH_UNTOLD,
	HEALTH_NEW,  /* watched, and no run has ended yet */
	HEALTH_NONE, /* the name has no record */
};

/* A row of the board of `lokt jobs`. Each watch has a row, and so has each name without a watch. The row's pointers lead
 * into jobs.json and the status. */
struct job_row {
	const char *name;
	/* The job's record in jobs.json: the record with the watch, or else that of the user who ran last. NULL: none. */
	const cJSON *record;
	const cJSON *declared; /* the declaration that governs the name; NULL: none */
	const cJSON *watch;    /* the record's object "watch"; NULL: the job is not watched */
	const cJSON *last;     /* the job's last run, from its record; NULL: none */
	/* The status of the job's lock. If the name is not in use, only lock_view::freeze is set. */
	struct lock_view lock;
	const cJSON *acked; /* the acknowledgement in force; NULL: none */
	/* A letter for each recent run, oldest first: s succeeded, f failed, u had no exit code. */
	const char *runs;
	int64_t success_ms; /* when the last success ended, since 1970; 0: never */
	int64_t ended_ms;   /* when the last run ended, since 1970; 0: never */
	int64_t now_ms;     /* the current time by the mount's clock, since 1970 */
	enum health health;
	bool trouble;
	bool ambiguous; /* other users have records of this name too */
};

struct job_rows {
	/* The rows. Jobs in trouble come first, then other failed and acknowledged jobs, then the rest. Each part is sorted
	 * by name, but among the jobs in trouble the overdue ones go first. */
	struct job_row *all;
	size_t count;
	struct policy policy;
	cJSON *freezes; /* an array of the board's freezes on a prefix or @all, or NULL; owned */
};

/* Makes the rows of all names. `records` is jobs.json, and `status` is that of the mount or of one name. Both must
 * outlive the rows. Returns false without memory. Call job_rows_finish() in either case. */
bool job_rows_make(struct job_rows *rows, const cJSON *records, const cJSON *status);

/* Keeps the rows that are `wanted`, sorts them, and gives them their declaration, freeze and time. Call it once, before the
 * rows are shown. */
void job_rows_select(struct job_rows *rows,
	bool (*wanted)(const struct job_row *row, const void *context), const void *context);

void job_rows_finish(struct job_rows *rows);

/* Returns true if the name is watched, in use, frozen or declared by itself, or ran in the last day. */
bool job_row_is_current(const struct job_row *row);

/* Returns true if the row's last run ended at or after this time, in ms since 1970. */
bool job_row_ran_since(const struct job_row *row, int64_t since_ms);

#endif
