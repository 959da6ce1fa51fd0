/* The watches of jobs. A watch is the longest time that a job may go without a success. This file sets and imports
 * watches, and moves a job's deadline after a freeze. From version 6 of the rules on, a job that has failed or is overdue
 * stays so through each of these changes. See jobs.h for when a line is applied. */
#ifndef CORE_RULES_WATCH_H
#define CORE_RULES_WATCH_H

#include "core/state/event.h"

struct engine;
struct job;

/* Adds a RECORD_WATCH to `fx` if the request has `overdue=` and that creates or changes a watch. If the log cannot take
 * the line now, the line is owed to the log. */
void watch_ask(struct engine *engine, const struct event *event, struct effects *fx);

/* Adds a RECORD_WATCH to `fx` for a watch that is imported from another mount. A job that is already watched keeps its
 * overdue_ms. The job gets the imported trouble, unless it has that trouble already or has succeeded since. Returns OK,
 * ERR_INVALID or ERR_LIMIT. */
enum err watch_import(struct engine *engine, const struct record *record, struct effects *fx);

/* Returns true if a RECORD_WATCH is valid. */
bool watch_ok(const struct record *record);

/* Applies a RECORD_WATCH to `job`, the record of the line's user. The job must have a watch already, or its user must
 * have room for one more. */
void watch_note(struct engine *engine, struct job *job, const struct record *record);

/* Copies into a job's record the failure and the missed deadline, if any, that a RECORD_WATCH has imported from another
 * mount. Does not change the job's watch. */
void trouble_import(struct job *job, const struct record *record);

/* Sets a job's watch: the job is overdue after `overdue_ms` without a success. */
void watch_set(struct engine *engine, struct job *job, uint64_t overdue_ms, int64_t now_ms);

/* Applies a RECORD_DENY: notes the denial as the last refused start of each watched job that it concerns. */
void refusal_note(struct engine *engine, const struct record *denial);

/* Applies a RECORD_THAW or RECORD_UNFREEZE to the watched jobs. If a job's deadline passed during the freeze, its new
 * deadline is overdue_ms after the last start that the freeze refused. This waits for the freeze's end, since that time
 * is not known earlier. Until then the freeze itself excuses the job. */
void thaw_note(struct engine *engine, const struct record *record);

#endif
