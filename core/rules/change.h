/* Checks and applies changes to the files in run/, files/ and declared/, such as creating, renaming or removing one.
 *
 * The engine first checks a change and logs it. engine_replay() then applies the record, as it does after a restart, so
 * a change that cannot be logged leaves no trace. The engine's host appends each record and calls engine_replay() for it
 * before it sends the next event. Writes differ: the host stores the contents, and one line covers many writes. */
#ifndef CORE_CHANGE_H
#define CORE_CHANGE_H

#include "core/engine.h"

struct node;

/* Checks an EVENT_CHANGE, such as a request to create or rename a file. Answers with an error, or adds a log record to
 * `fx`. The change takes effect when engine_replay() applies that record. */
void change_ask(struct engine *engine, const struct event *event, struct effects *fx);

/* Returns a file's path for a log record, or NULL if the file has no name. For a file with several hard links, uses the
 * first. `fx` owns the text. */
const char *change_path(struct effects *fx, const struct node *node);

/* Applies the log record of a change to a file or folder. Returns OK, ERR_NO_MEMORY, or ERR_CORRUPT if the record
 * contradicts the current files. After an error nothing has changed. */
int change_replay(struct engine *engine, const struct record *record);

#endif
