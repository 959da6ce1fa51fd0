/* The two commands that a user can give about a job: acknowledge its trouble, or forget the job. A step of the engine
 * only logs the command. jobs_note() of jobs.h then applies the line. */
#ifndef CORE_RULES_JOB_COMMAND_H
#define CORE_RULES_JOB_COMMAND_H

#include "core/state/event.h"

struct engine;

/* Applies an EVENT_ACK, and answers it. Adds a log line for each job of the event that is in trouble. To know which are,
 * it needs all earlier lines to be applied. If `fx` has no room for all lines, the answer is ERR_WOULD_WAIT, and another
 * EVENT_ACK continues the work. */
void job_ack(struct engine *engine, const struct event *event, struct effects *fx);

/* Applies an EVENT_FORGET, and answers it. */
void job_forget(struct engine *engine, const struct event *event, struct effects *fx);

/* Applies a RECORD_ACK: notes in the watched job's record who acknowledged its trouble, and when. */
void ack_note(struct engine *engine, const struct record *record);

/* Applies a RECORD_JOB_FORGET: removes the job records that the line names. */
void forget_note(struct engine *engine, const struct record *record);

#endif
