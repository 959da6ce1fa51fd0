/* What the engine remembers of jobs, see state/job.h.
 *
 * The records follow from the lines of the log alone. A step only decides which lines to write. jobs_note() applies each line
 * once it is logged or owed, and again in a replay. So a line that is taken back leaves no trace in them.
 *
 *   outcome            is a run if it reports a failure. The end of that hold then does not count as a second run
 *   the end of a hold  is a run, unless its grant was given back. It begins a record if it succeeded or is trouble
 *   watch              begins a record, or changes its watch; see watch.h for this and the next two
 *   deny               is the last refusal of a watched job, unless a cooldown caused it
 *   thaw, unfreeze     give more time to the jobs that the freeze has stopped
 *   a name in declared/ begins, changes or ends the record of a declared watch, see declared_watch.h
 *   ack, job-forget    see job_command.h */
#ifndef CORE_RULES_JOBS_H
#define CORE_RULES_JOBS_H

#include "core/state/event.h"

struct claim;
struct engine;

/* Applies a line of any kind. `claim` is the hold that a replayed line is about, and NULL for the record of a step, which
 * describes it. `host` is the name of record::host in a cluster.
 * Returns OK. Otherwise nothing has changed, and it returns ERR_NO_MEMORY or ERR_CORRUPT. */
int jobs_note(struct engine *engine, const struct record *record, const struct claim *claim,
	const char *host);

/* Adds a line about the jobs of these names, in the name of the event's actor. */
struct record *job_line(
	const struct event *event, enum record_kind kind, const char *names, struct effects *fx);

#endif
