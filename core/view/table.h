/* Writes the tables of status.txt, status/NAME and jobs.txt, which people read and scripts split at blanks.
 *
 * The caller writes its rows cell by cell into a text of their own, and table_align() then lays them out. Only a row's last
 * cell may have blanks, and no text of a user can add a row or move a column. */
#ifndef CORE_VIEW_TABLE_H
#define CORE_VIEW_TABLE_H

#include "view.h"

#define STATUS_HEADINGS "NAME STATE OWNER UID PID TOKEN SLOT AGE LEFT REASON\n"
#define JOBS_HEADINGS "NAME STATE TROUBLE OWNER UID LAST-OK LAST-RUN DUE RESULT\n"

/* Each of these adds a cell to the present row. An empty word becomes "-". A duration may be negative. */
void table_word(struct text *rows, const char *word);
void table_u64(struct text *rows, uint64_t number);
void table_duration(struct text *rows, int64_t ms);

/* Adds the time that has passed since `wall_ms`, which is in ms since 1970. Adds "-" if `wall_ms` is 0, which means never, and 0ms if
 * it is in the future. */
void table_since(const struct view *view, int64_t wall_ms, struct text *rows);

/* Adds the cell LABEL, or in a cluster LABEL@HOST. */
void table_owner(const struct view *view, struct text *rows, const char *label, const char *host);

/* Adds this many cells with nothing in them. */
void table_skip(struct text *rows, unsigned count);

/* Adds the last cell, which may have blanks, and ends the row. */
void table_end(struct text *rows, const char *words);

/* Appends `rows`, whose first is the headings, to `text` with their columns aligned. Frees `rows`. */
void table_align(struct text *rows, struct text *text);

/* Adds the engine's rows of status.txt. */
void table_locks(const struct view *view, struct text *rows);

/* Adds the engine's rows of status/NAME. With `unsure` it adds no row `free`. Pass that if the mount is down or has a lost lock of
 * this name, which the engine does not know. */
void table_name(const struct view *view, const char *name, bool unsure, struct text *rows);

/* Adds the rows of jobs.txt. */
void table_jobs(const struct view *view, struct text *rows);

#endif
