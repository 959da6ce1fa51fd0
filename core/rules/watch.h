/* Sets and imports the watches of jobs, and moves a job's deadline after a freeze. A watch is the option `overdue=`: the
 * longest time that a job may go without a success. From rules version 6 on, setting or importing a watch does not make
 * a failed or overdue job healthy. jobs.h says when these changes are applied. */
#ifndef CORE_RULES_WATCH_H
#define CORE_RULES_WATCH_H

#include "core/state/event.h"

struct engine;
struct job;

/* Adds a RECORD_WATCH to `fx` if the request's option `overdue=` is new for its job, or has a new value. From rules
 * version 7 on, it also adds one when the limit max_jobs first refuses the watch. If the log cannot be written now, the
 * line is kept as debt. */
void watch_ask(struct engine *engine, const struct event *event, struct effects *fx);

/* Imports a job's `overdue=` from another mount, by adding a RECORD_WATCH to `fx`. A job that already has an `overdue=`
 * keeps its value. The line also carries the job's failure or missed deadline, unless the job has that here too or has
 * succeeded since. Returns OK, ERR_INVALID or ERR_LIMIT. */
enum err watch_import(struct engine *engine, const struct record *record, struct effects *fx);

/* Returns true if a RECORD_WATCH is valid. */
bool watch_ok(const struct record *record);

/* Applies a RECORD_WATCH to `job`: sets its `overdue=`, and copies any imported failure or missed deadline. If the job
 * has no `overdue=` yet, job_has_room() must be true for its user. */
void watch_note(struct engine *engine, struct job *job, const struct record *record);

/* Applies a RECORD_WATCH to a job for whose watch there is no room: sets job::wants_watch, in a new record if need be.
 * Returns OK or ERR_NO_MEMORY. */
int want_note(struct engine *engine, const char *name, uint32_t uid);

/* Copies into `job` the failure and the missed deadline, if any, that a RECORD_WATCH has imported from another mount.
 * Leaves job::overdue_ms unchanged. */
void trouble_import(struct job *job, const struct record *record);

/* Sets a job's `overdue=`, so that the job is overdue after `overdue_ms` without a success. */
void watch_set(struct engine *engine, struct job *job, uint64_t overdue_ms, int64_t now_ms);

/* Applies a RECORD_DENY: saves the time and the reason in the record of each watched job that was kept from starting.
 * Ignores a visitor's denial, and one that a cooldown has caused. */
void refusal_note(struct engine *engine, const struct record *denial);

/* Extends the deadlines of watched jobs when a freeze ends (RECORD_THAW or RECORD_UNFREEZE). A job whose deadline passed
 * during the freeze is now due overdue_ms after the last start that the freeze refused. That start is known only once
 * the freeze has ended. Until then, the freeze itself keeps the job from counting as unhealthy. */
void thaw_note(struct engine *engine, const struct record *record);

#endif
