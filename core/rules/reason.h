/* The reason of a hold: free text that its holder gives once. */
#ifndef CORE_REASON_H
#define CORE_REASON_H

#include "core/state/event.h"

struct claim;
struct engine;

/* Returns true if a write to a hold or a lease begins with the word `reason`. */
bool reason_is_meant(const char *text, size_t len);

/* Reads such a write. Returns OK, or ERR_INVALID if the text is missing, longer than DETAIL_MAX, or has a NUL. */
int reason_parse(const char *text, size_t len, char reason[DETAIL_MAX + 1]);

/* Applies an EVENT_REASON, and answers it. The same text again changes nothing, and another one gets ERR_EXISTS. */
void reason_give(struct engine *engine, const struct event *event, struct effects *fx);

/* Gives a hold a copy of a text, or with "" none. Returns false without memory; nothing has changed then. */
bool reason_set(struct engine *engine, struct claim *claim, const char *reason);

#endif
