/* Parses and stores the reason for a hold: a free text that the holder may set once, with its request or after the grant. */
#ifndef CORE_REASON_H
#define CORE_REASON_H

#include "core/state/event.h"

struct claim;
struct engine;

/* Returns true if a write to a hold or a lease begins with the word `reason`. */
bool reason_is_meant(const char *text, size_t len);

/* A client that buffers its output can join two commands into one write, as in "reason x\nexit 3\n". If the write ends with a
 * whole line that reports a failure, returns that outcome. Otherwise returns OUTCOME_NONE. */
uint32_t reason_joined_failure(const char *text, size_t len);

/* Parses a write of `reason TEXT`, for which reason_is_meant() is true, and stores TEXT in `reason`. A joined failure is
 * no part of TEXT. Returns OK, or ERR_INVALID if TEXT is missing, is longer than DETAIL_MAX or has a NUL. */
int reason_parse(const char *text, size_t len, char reason[DETAIL_MAX + 1]);

/* Applies an EVENT_REASON, which gives a hold its reason, and answers it. If the hold has a reason already, the same text
 * changes nothing, and a different text gets ERR_EXISTS. */
void reason_give(struct engine *engine, const struct event *event, struct effects *fx);

/* Sets a claim's reason to a copy of `reason`. "" removes the reason. Returns false, with nothing changed, if there is no
 * memory. */
bool reason_set(struct engine *engine, struct claim *claim, const char *reason);

#endif
