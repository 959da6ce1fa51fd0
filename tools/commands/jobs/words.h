/* The texts of a row of the board. They are safe to print, and only a user's own words in them go beyond ASCII. */
#ifndef TOOLS_JOBS_WORDS_H
#define TOOLS_JOBS_WORDS_H

#include "rows.h"

#define JOB_TEXT 384                      /* room for each text */
#define JOB_SENTENCE (2 * JOB_TEXT + 128) /* room for job_trouble_spell() */

/* The job_words::cause of a job that has stopped asking for its lock. */
#define CAUSE_NOT_STARTED "not-started"

struct job_words {
	char title[JOB_TEXT];   /* "backup", or "backup (root)" */
	char state[JOB_TEXT];   /* "overdue 3h", "failed (3)", "acked", "ok" */
	char last_ok[JOB_TEXT]; /* "29h ago", "never", or "-" without a record */
	char now[JOB_TEXT];     /* why it is overdue, or else how it failed and who uses the name */
	const char *cause;      /* why it is overdue, as one word for programs; NULL if it is not */
};

/* Writes the texts of a row's columns. */
void job_words_make(struct job_words *words, const struct job_row *row);

/* Writes a mark for each of the last `most` of job_row::runs. Without `utf8` the marks are ASCII. */
void job_runs_spell(char out[JOB_TEXT], const char *runs, size_t most, bool utf8);

/* Writes a sentence about a job in trouble: "backup is overdue by 2d: never started". */
void job_trouble_spell(char out[JOB_SENTENCE], const struct job_row *row);

/* Returns the word for programs: "overdue", "failed", "excused", "ok", "untold", "new" or "none". */
const char *health_word(enum health health);

#endif
