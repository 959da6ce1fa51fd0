/* The texts of a row of the board, as strings of base/str.h. They are safe to print, and only a user's own words in them go
 * beyond ASCII. */
#ifndef TOOLS_JOBS_WORDS_H
#define TOOLS_JOBS_WORDS_H

#include "rows.h"

struct job_words {
	const char *title; /* the column JOB: "backup", or with the user "backup (root)" */
	const char *state; /* the column STATE: "overdue 3h", "failed", "acked", "ok" */
	/* The column LAST OK, the age of the last success: "29h ago", "never", or "-" if the job has no record. */
	const char *last_ok;
	/* The column NOW: why the job is overdue, or else how it failed and who uses its lock. */
	const char *now;
	/* Why the job is overdue, as one word for programs; NULL if it is not overdue. */
	const char *cause;
};

/* Returns the texts of a row's columns. */
struct job_words job_words_of(const struct job_row *row);

/* Returns the column RUNS: a symbol for each of the last `most` letters of `runs`, which is a job_row::runs. Without `utf8`
 * the symbols are ASCII. */
const char *job_runs_text(const char *runs, size_t most, bool utf8);

/* Returns a sentence about a job in trouble: "backup is overdue by 2d: never started". */
const char *job_trouble_text(const struct job_row *row);

/* Returns the word for programs: "overdue", "failed", "excused", "ok", "untold", "new" or "none". */
const char *health_word(enum health health);

#endif
