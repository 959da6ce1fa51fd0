/* One event of the audit log, in words. */
#ifndef TOOLS_EVENT_H
#define TOOLS_EVENT_H

#include <stdbool.h>

#include "client/view/view.h"
#include "core/base/log_words.h"

/* Whether the event is about the lock `name`, alone or in a group. */
bool event_concerns(const struct event *event, const char *name);

/* Whether `spelling`, a path in an event, is that of the file whose lock is `name`. */
bool event_path_is(const char *spelling, const char *name);

/* Whether such an event ends a hold. */
bool event_ends(const char *kind);

/* Does what log_words_spell() does, but with the names of users, and the cycle of a deadlock. */
void event_spell(char out[ENTRY_TEXT], const struct event *event);

/* Returns true if the event is shown in red: a holder is killed, a job reports a failure, or the event is a break. A break
 * is the forced end or the expiry of a hold, the forced end of a cooldown, or a corrupt log. */
bool event_is_red(const struct event *event);

/* The escape sequence for the colour of an event; "" for none. */
const char *event_colour(const struct event *event);

#endif
