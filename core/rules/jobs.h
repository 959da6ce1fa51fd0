/* Updates the records of jobs (state/job.h) from the lines of the log.
 *
 * The records follow from those lines alone. A step only decides which lines to write. jobs_note() applies each line once
 * it is logged or owed to the log, and again in a replay. So a line that is undone leaves no trace in the records. These
 * lines change them:
 *
 *   outcome             counts as a run if it reports a failure. The end of that hold is then not a second run
 *   the end of a hold   counts as a run, unless the grant was given back. A success or trouble creates a record
 *   watch               creates a record or changes its watch, see watch.h
 *   deny                becomes the last refusal of a watched job unless a cooldown caused it, see watch.h
 *   thaw, unfreeze      give more time to the jobs that the freeze has kept from starting, see watch.h
 *   a name in declared/ creates, changes or ends the record of a declared watch, see declared_watch.h
 *   ack, job-forget     see job_command.h */
#ifndef CORE_RULES_JOBS_H
#define CORE_RULES_JOBS_H

#include "core/state/event.h"

struct claim;
struct engine;

/* Updates the records of jobs for a log line of any kind. In a replay, `claim` is the hold that the line is about. For
 * the record of a step `claim` is NULL, since that record describes the hold itself. `host` is the name of record::host
 * in a cluster. Returns OK. Otherwise nothing has changed, and it returns ERR_NO_MEMORY or ERR_CORRUPT. */
int jobs_note(struct engine *engine, const struct record *record, const struct claim *claim,
	const char *host);

/* Adds to `fx` a log record of this kind about the jobs of `names`, and returns the record. Its user, owner label and
 * process are those of the event's sender. */
struct record *job_line(
	const struct event *event, enum record_kind kind, const char *names, struct effects *fx);

#endif
