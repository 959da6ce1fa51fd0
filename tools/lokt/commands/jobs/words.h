/* Makes the texts for a row of the board of `lokt jobs`. They are allocated by str() (base/str.h) and are safe to print.
 * They are ASCII, except where they quote a user's own text. */
#ifndef TOOLS_JOBS_WORDS_H
#define TOOLS_JOBS_WORDS_H

#include "rows.h"

struct job_words {
	/* The column JOB: "backup", or "backup (root)" if several users have such a job. */
	const char *title;
	const char *state; /* the column STATE: "overdue 3h", "failed", "acked", "ok" */
	/* The column LAST OK, the age of the last success: "29h ago", "never", or "-" if the job has no record. */
	const char *last_ok;
	/* The column NOW. For an overdue job it gives the cause. For other jobs it describes any failure, and who uses
	 * the lock. */
	const char *now;
	/* Why the job is overdue, as one word for programs; NULL if it is not overdue. */
	const char *cause;
};

/* Returns the texts of a row's columns. */
struct job_words job_words_of(const struct job_row *row);

/* Returns the text of the column RUNS, with one symbol for each of the job's last `most` runs. `runs` has a letter for
 * each run, see job_row::runs. The symbols are ASCII unless `utf8` is true. */
const char *job_runs_text(const char *runs, size_t most, bool utf8);

/* Returns a sentence about a job in trouble: "backup is overdue by 2d: never started". */
const char *job_trouble_text(const struct job_row *row);

#endif
