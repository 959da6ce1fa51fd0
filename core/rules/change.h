/* Checks and applies changes to the files in run/ and files/, such as creating, renaming or removing one.
 *
 * The engine first checks a change and logs it. engine_replay() then applies the record, as it does after a restart, so
 * a change that cannot be logged leaves no trace. The engine's host appends each record and calls engine_replay() for it
 * before it sends the next event. Writes differ: the host stores the contents, and one line covers many writes. */
#ifndef CORE_CHANGE_H
#define CORE_CHANGE_H

#include "core/engine.h"

struct node;

/* Checks an EVENT_CHANGE. Answers with an error, or logs a record for engine_replay() to apply. */
void change_ask(struct engine *engine, const struct event *event, struct effects *fx);

/* Returns the path of a file as records have it, by one of its names, or NULL if it has none. `fx` owns the text. */
const char *change_path(struct effects *fx, const struct node *node);

/* Applies a record. Returns OK, ERR_NO_MEMORY, or ERR_CORRUPT if it does not fit the state, which then stays unchanged. */
int change_replay(struct engine *engine, const struct record *record);

#endif
