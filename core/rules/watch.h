/* The watches of jobs: how they are set and imported, and how a freeze moves their deadline. From version 6 of the rules
 * on, a job that has failed or is overdue stays so through each of these. See jobs.h for when a line is applied. */
#ifndef CORE_RULES_WATCH_H
#define CORE_RULES_WATCH_H

#include "core/state/event.h"

struct engine;
struct job;

/* Logs the watch that a request asks for, if that changes anything. The line is owed if the log cannot take it. */
void watch_ask(struct engine *engine, const struct event *event, struct effects *fx);

/* Logs an imported watch. A job that is already watched keeps its time. It gets the imported trouble unless it has that
 * trouble already or has succeeded since. Returns OK, ERR_INVALID or ERR_LIMIT. */
enum err watch_import(struct engine *engine, const struct record *record, struct effects *fx);

/* Returns true if a RECORD_WATCH is valid. */
bool watch_ok(const struct record *record);

/* Applies such a line to the record of its user, which must have a watch or room for one. */
void watch_note(struct engine *engine, struct job *job, const struct record *record);

/* Applies only the trouble that such a line brings from another mount, if any. */
void trouble_import(struct job *job, const struct record *record);

/* Gives a record a watch with this time. */
void watch_set(struct engine *engine, struct job *job, uint64_t overdue_ms, int64_t now_ms);

/* Applies a RECORD_DENY. */
void refusal_note(struct engine *engine, const struct record *denial);

/* Applies the line that ends a freeze. If a job's time ran out during it, the last start that it refused gives the job its
 * whole time again. Only now is it known when the freeze ends, and until now the freeze itself was the excuse. */
void thaw_note(struct engine *engine, const struct record *record);

#endif
