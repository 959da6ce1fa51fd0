/* Makes the short phrases, such as "running 2m", from which words.c and cause.c build a row of the board. Each phrase is
 * allocated by str() (base/str.h), and is "" if there is nothing to say. */
#ifndef TOOLS_JOBS_CLAUSES_H
#define TOOLS_JOBS_CLAUSES_H

#include "base/str.h"
#include "client/view/view.h"
#include "rows.h"

/* Joins the strings that are not empty, with "; " between them. */
#define clauses(...) str_join("; ", __VA_ARGS__)

/* Returns how long ago the time `ms` (since 1970) was, as a text such as "2h". */
const char *since_text(const struct job_row *row, int64_t ms);

/* Formats a remaining time as `lokt status` and `lokt top` do, such as "1h59m". */
const char *left_text(int64_t ms);

/* Returns the job's own entry in the list of its lock's holders or waiters, or NULL. That is the first entry
 * for which job_row_owns() is true. */
const struct party *own_party(const struct job_row *row, const struct party *first);

/* Returns a phrase such as "running 2m" if the job is watched, is running, and is its lock's only holder. Otherwise
 * "". */
const char *running_clause(const struct job_row *row);

/* Returns a phrase about who holds the row's lock, such as "ada for 2m", "3 share it" or "2 of 4 slots". If `obstacle` is
 * true, it is worded as the reason why the job cannot run: "ada holds it for 2m". */
const char *holders_clause(const struct job_row *row, bool obstacle);

/* Returns the number of the lock's waiters as a clause, such as "2 wait", or "" if nobody waits. */
const char *waiters_clause(const struct job_row *row);

/* Returns a phrase such as "frozen for 2d4h more: holidays", or "" if the row's lock is not frozen. If `blame` is true,
 * the phrase also says who froze it. */
const char *freeze_clause(const struct job_row *row, bool blame);

/* Returns how the job's last run ended, such as "exit 3" or "its hold expired". Returns "" if that run succeeded. */
const char *ending_clause(const struct job_row *row);

/* Returns a phrase such as "failed 3 times, last 1h ago". Call it only for a job that has failed since its last
 * success. */
const char *failures_clause(const struct job_row *row);

/* Returns a phrase such as "ended without an exit code 1h ago". Call it only if a run has ended that way since the job's
 * last success. */
const char *untold_clause(const struct job_row *row);

/* Returns a phrase such as "a start was skipped 5s ago", if the job was refused its lock since the current holder took
 * it. Otherwise "". */
const char *overlap_clause(const struct job_row *row);

/* Returns a phrase such as "skipped 2h ago: it was held", if the job was refused its lock after its last run ended.
 * Otherwise "". */
const char *skip_clause(const struct job_row *row);

/* Returns true if the job's last request was refused for a reason that will not pass by itself: a missing permission, or
 * a wrong number of slots. */
bool refusal_lasts(const struct job_row *row);

/* Says how long job_row::lost keeps the lock. Returns "" if there is no such run. */
const char *reboot_clause(const struct job_row *row);

#endif
