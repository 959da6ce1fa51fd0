/* The rows of the board, from jobs.json and status.json. Start reading the command here. This file decides which rows there
 * are and how each job stands, words.h has their texts (from clauses.h and cause.h), and jobs.c prints them. Neither of the first two uses the mount. */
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
	HEALTH_EXCUSED, /* overdue during a freeze that excuses it */
	HEALTH_OK,      /* the last run succeeded */
	HEALTH_UNTOLD,  /* the last run had no exit code, or one of guard since the last success */
	HEALTH_NEW,     /* watched, and no run has ended yet */
	HEALTH_NONE,    /* the name has no record */
};

/* A row of the board. Each watch has one, and so has each name without a watch. It points into jobs.json and the status. */
struct job_row {
	const char *name;
	const cJSON *record;   /* of the watch, or else of the user who ran last; NULL: none */
	const cJSON *declared; /* the declaration that governs the name; NULL: none */
	const cJSON *watch;    /* of the record; NULL: the job is not watched */
	const cJSON *last;     /* its last run; NULL: none */
	struct lock_view lock; /* a name that is not in use has only a freeze */
	const cJSON *acked;    /* the acknowledgement in force; NULL: none */
	const char *runs;      /* oldest first: s succeeded, f failed, u had no exit code */
	int64_t success_ms;    /* when the last success ended, since 1970; 0: never */
	int64_t ended_ms;      /* when the last run ended; 0: never */
	int64_t now_ms;        /* the mount's time */
	enum health health;
	bool trouble;
	bool ambiguous; /* other users have records of this name too */
};

struct job_rows {
	struct job_row *
		all; /* trouble first, then other failures and acknowledged jobs; each part by name */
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
