/* Updates the records of jobs (state/job.h) from the lines of the audit log. A job's watch is its `overdue=`.
 *
 * Nothing but these lines changes a record. jobs_note() applies each line once it is logged, or kept as debt after a
 * disk failure, and again in a replay. So a line that is undone leaves no trace in the records. The lines have these
 * effects:
 *
 *   outcome             counts as a run if it reports a failure. The end of that hold is then not a second run
 *   the end of a hold   counts as a run, unless the grant was given back. A success or a failure creates a record
 *   watch               creates a record or changes its watch, or notes that there is no room for it, see watch.h
 *   deny                becomes the last refusal of a watched job unless a cooldown caused it, see watch.h
 *   thaw, unfreeze      give more time to the jobs that the freeze has kept from starting, see watch.h
 *   a name in declared/ creates, changes or ends the record of a declared watch, see declared_watch.h
 *   ack, job-forget     see job_command.h
 *
 * An outcome, an end or a denial leaves out the user's own records of the names in its record::no_run_of.
 *
 * The records keep their own copy of `max_jobs`, as of the last applied line. An eviction therefore needs no line, and does not
 * depend on where a batch ends. If there is no memory for a new record, the hold still ends, and its run is missing until the
 * next replay. */
#ifndef CORE_RULES_JOBS_H
#define CORE_RULES_JOBS_H

#include "core/state/event.h"

struct claim;
struct engine;

/* Updates the job records for the log line `record`, which may be of any kind. When the log is replayed, `claim` is the
 * hold that the line is about. For a new line `claim` is NULL, since `record` then describes the hold itself. `host` is
 * the name of record::host in a cluster. Returns OK, ERR_NO_MEMORY or ERR_CORRUPT. After an error nothing has changed,
 * except that a `watch` line beyond the limit max_jobs may have been applied to the first names of its group. */
int jobs_note(struct engine *engine, const struct record *record, const struct claim *claim,
	const char *host);

/* Adds a log record of this `kind` for the jobs called `names` to `fx`, and returns it. Copies the user, the owner label
 * and the process from `event`. */
struct record *job_line(
	const struct event *event, enum record_kind kind, const char *names, struct effects *fx);

#endif
