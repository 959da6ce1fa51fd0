/* Builds the rows of the board of `lokt jobs` from jobs.json and status.json, and decides how healthy each job is. To
 * understand the command, start here.
 *
 * words.h turns a row into text, with help from clauses.h and cause.h, and print.h prints it. Neither this module nor
 * words.h accesses the mount. */
#ifndef TOOLS_JOBS_ROWS_H
#define TOOLS_JOBS_ROWS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "client/policy.h"
#include "client/view/view.h"
#include "core/base/verdict.h"

/* A row of the board of `lokt jobs`. A lock name has one row for each watch on it, or a single row if it has no watch.
 * The pointers refer to the decoded jobs.json and status.json. */
struct job_row {
	const char *name;
	/* The job's record, or `no_record`. If the name is not watched and several users have run it, this is the
	 * record of the user who ran it last. */
	const struct record *record;
	const struct last_run *last;        /* that of `record` */
	const struct declaration *declared; /* the declaration that governs the name; NULL: none */
	const struct lock_view *lock;       /* the status of the job's lock, or `no_lock` */
	/* The freeze that ends last among those on the lock, even if that is not in use; NULL: none. */
	const struct freeze_view *freeze;
	const struct party *lost; /* the holder that is a lost run of this job; NULL: none */
	bool acked;               /* somebody has acknowledged the job's trouble with --ack */
	/* A letter for each recent run, oldest first: s succeeded, f failed, u had no exit code. */
	const char *runs;
	/* When the last successful run ended, in ms since 1970; 0 if none has. */
	int64_t success_ms;
	int64_t ended_ms; /* when the last run ended, in ms since 1970; 0 if none has */
	int64_t now_ms;   /* the current time by the mount's clock, in ms since 1970 */
	enum verdict verdict;
	bool trouble;
	bool ambiguous; /* other users also have jobs with this name */
};

struct job_rows {
	/* The rows, in this order: overdue jobs in trouble, other jobs in trouble, other failed or acknowledged jobs, and
	 * the rest. Each part is sorted by name. */
	struct job_row *all;
	size_t count;
	struct policy policy;
	/* The freezes on a prefix or on @all, which the board lists apart from its rows. */
	const struct freeze_view **wide;
	size_t nwide;
	int64_t now_ms; /* the time of the records, in ms since 1970 */
};

/* Builds the board's rows from the job records, and from the lists of locks and freezes in the status of the mount or of
 * one lock. All must outlive the rows. Returns false if memory runs out. Call job_rows_finish() in either case. */
bool job_rows_make(struct job_rows *rows, const struct records *records,
	const struct lock_view *locks, const struct freeze_view *freezes);

/* Drops the rows for which wanted() returns false, and sorts the rest. It also fills in each row's declaration, freeze
 * and current time. Call it once, before the rows are shown. */
void job_rows_select(struct job_rows *rows,
	bool (*wanted)(const struct job_row *row, const void *context), const void *context);

void job_rows_finish(struct job_rows *rows);

/* Returns true if `party`, a holder or waiter of the row's lock, is a run of the row's job. Only a user's own watch tells
 * the users apart, and leaves out those who only use the lock. */
bool job_row_owns(const struct job_row *row, const struct party *party);

/* Returns true if the board shows this row without --all. It does if the job has or wants a watch, is in use or ran in the last
 * day, or if a freeze or a declaration names exactly this lock. */
bool job_row_is_current(const struct job_row *row);

/* Returns true if the job is not watched, and signal 15 has ended its last run. A service ends like that at each restart, so people
 * see "stopped" where programs get VERDICT_FAILED. */
bool job_row_is_stopped(const struct job_row *row);

/* Returns true if the row's last run ended at or after this time, in ms since 1970. */
bool job_row_ran_since(const struct job_row *row, int64_t since_ms);

#endif
