/* What the engine remembers of jobs, see state/job.h.
 *
 * The records follow from the lines of the log alone. A step only decides which lines to write. jobs_note() applies each line
 * once it is logged or owed, and again in a replay. So a line that is taken back leaves no trace in them.
 *
 *   the end of a hold  is a run, unless its grant was given back. It begins a record if it has an outcome or the hold is lost
 *   watch              begins a record, or changes its watch
 *   deny               is the last refusal of a watched job, unless a cooldown caused it
 *   job-forget         removes the record of its user, or with `all` those of all users
 *   a name in declared/ begins, changes or ends the record of a declared watch, which replaces the users' watches */
#ifndef CORE_RULES_JOBS_H
#define CORE_RULES_JOBS_H

#include "core/state/event.h"

struct engine;

/* Applies a line of any kind. `hold` is the kind of the hold that it ends, and `host` the name of record::host in a cluster.
 * Returns OK. Otherwise nothing has changed, and it returns ERR_NO_MEMORY or ERR_CORRUPT. */
int jobs_note(
	struct engine *engine, const struct record *record, enum hold_kind hold, const char *host);

/* Follows a change in declared/ that was just applied. Call job_reserve() before that change. */
void watches_declare(struct engine *engine, const struct record *record);

/* Logs the watch that a request asks for, if that changes anything. The line is owed if the log cannot take it. */
void watch_ask(struct engine *engine, const struct event *event, struct effects *fx);

/* Logs a watch from another mount, unless its job has one. Returns OK, ERR_INVALID or ERR_LIMIT. */
enum err watch_import(struct engine *engine, const struct record *record, struct effects *fx);

/* Applies an EVENT_FORGET, and answers it. */
void job_forget(struct engine *engine, const struct event *event, struct effects *fx);

#endif
