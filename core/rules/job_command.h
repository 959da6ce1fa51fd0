/* What a person can say about a job: acknowledge its trouble, or forget it. A step logs the command, and jobs.h applies the line. */
#ifndef CORE_RULES_JOB_COMMAND_H
#define CORE_RULES_JOB_COMMAND_H

#include "core/state/event.h"

struct engine;

/* Applies an EVENT_ACK, and answers it. Each job that is in trouble gets a line, so all earlier lines must have been applied.
 * If the effects have no room for all, the answer is ERR_WOULD_WAIT, and the next such event continues. */
void job_ack(struct engine *engine, const struct event *event, struct effects *fx);

/* Applies an EVENT_FORGET, and answers it. */
void job_forget(struct engine *engine, const struct event *event, struct effects *fx);

/* Apply a RECORD_ACK and a RECORD_JOB_FORGET. */
void ack_note(struct engine *engine, const struct record *record);
void forget_note(struct engine *engine, const struct record *record);

#endif
