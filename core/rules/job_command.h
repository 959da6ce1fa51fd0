/* Handles a user's commands to acknowledge that a job is failed or overdue, and to forget a job. Each command first only
 * produces a log line. The job's record changes when jobs_note() applies that line. */
#ifndef CORE_RULES_JOB_COMMAND_H
#define CORE_RULES_JOB_COMMAND_H

#include "core/state/event.h"

struct engine;

/* Applies and answers an EVENT_ACK, by which a user acknowledges failed or overdue jobs. Adds one log line to `fx` for
 * each such job. All earlier log lines must have been applied. If `fx` runs out of room, the answer is ERR_WOULD_WAIT,
 * and another EVENT_ACK continues the work. */
void job_ack(struct engine *engine, const struct event *event, struct effects *fx);

/* Applies and answers an EVENT_FORGET, by which a user asks to delete job records. Only adds the log line to `fx`;
 * forget_note() then deletes the records. */
void job_forget(struct engine *engine, const struct event *event, struct effects *fx);

/* Applies a RECORD_ACK: notes in a job's record who acknowledged that the job is failed or overdue, and when. */
void ack_note(struct engine *engine, const struct record *record);

/* Applies a RECORD_JOB_FORGET: removes the job records that the line names. */
void forget_note(struct engine *engine, const struct record *record);

#endif
