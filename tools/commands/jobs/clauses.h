/* The clauses from which words.c and cause.c make the texts of a row. Each is a string of base/str.h, or "" for nothing. */
#ifndef TOOLS_JOBS_CLAUSES_H
#define TOOLS_JOBS_CLAUSES_H

#include "base/str.h"
#include "rows.h"

/* Joins the clauses that are not empty. */
#define clauses(...) str_join("; ", __VA_ARGS__)

/* Returns the time since a moment, which is in ms since 1970: "2h". */
const char *since_text(const struct job_row *row, int64_t ms);

/* Returns a time that is left, as `lokt status` and `lokt top` show it: "1h59m". */
const char *left_text(int64_t ms);

/* Returns the first holder or waiter of the row's lock that belongs to the job's user. `key` is "holders" or "waiters". For
 * a declared watch, any user counts. */
struct party own_party(const struct job_row *row, const char *key);

/* Returns "running 2m", if a run of a watched job is the only holder. */
const char *running_clause(const struct job_row *row);

/* Returns "ada for 2m", "3 share it" or "2 of 4 slots". With `obstacle` the holders are in the way of the row's job. */
const char *holders_clause(const struct job_row *row, bool obstacle);

/* Returns the number of the lock's waiters as a clause, such as "2 wait", or "" if nobody waits. */
const char *waiters_clause(const struct job_row *row);

/* Returns "frozen for 2d4h more: holidays". With `blame` it names the freeze's owner. */
const char *freeze_clause(const struct job_row *row, bool blame);

/* Returns how the last run ended, unless it succeeded: "exit 3", "its hold expired". */
const char *ending_clause(const struct job_row *row);

/* Returns "failed 3 times, last 1h ago", for a job that has failed since its last success. */
const char *failures_clause(const struct job_row *row);

/* Returns "ended without an exit code 1h ago", for a job with such a run since its last success. */
const char *untold_clause(const struct job_row *row);

/* Returns "a start was skipped 5s ago", if the job was refused during the present hold. */
const char *overlap_clause(const struct job_row *row);

/* Returns "skipped 2h ago: it was held", if the job was refused and no run has ended since. */
const char *skip_clause(const struct job_row *row);

/* Returns true if the job's last refusal was for a missing right or a wrong number of slots. Its next request will then be
 * refused too. */
bool refusal_lasts(const struct job_row *row);

#endif
