/* One event of the audit log, in words. */
#ifndef TOOLS_EVENT_H
#define TOOLS_EVENT_H

#include <stdbool.h>

#include <cjson/cJSON.h>

#define EVENT_TEXT 1536 /* room for event_spell() */

/* Whether the event is about the lock `name`, alone or in a group. */
bool event_concerns(const cJSON *event, const char *name);

/* Whether the member `key` is the path of the file whose lock is `name`. */
bool event_has_path(const cJSON *event, const char *key, const char *name);

/* Whether such an event ends a hold. */
bool event_ends(const char *kind);

/* All but its time and kind: "deploy  ada  pid 4123  token 91  waited 12 ms". */
void event_spell(char out[EVENT_TEXT], const cJSON *event);

/* Returns true if the event is shown in red: a holder is killed, a job reports a failure, or the event is a break. A break
 * is the forced end or the expiry of a hold, the forced end of a cooldown, or a corrupt log. */
bool event_is_red(const cJSON *event);

/* The escape sequence for the colour of an event; "" for none. */
const char *event_colour(const cJSON *event);

/* Returns words for the reasons "declared" and "slots", which no wait can overcome. Returns NULL for any other reason. */
const char *refusal_of_terms(const char *reason);

#endif
