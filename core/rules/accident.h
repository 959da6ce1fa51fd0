/* Keeps a request from ending somebody else's lease or freeze by accident.
 *
 * The engine's own rules allow these requests, because a cluster's older hosts and stored logs do. So the sender's host asks here
 * before it steps the event. A cluster's host decides on its own copy of the state, which may lack the last few milliseconds. */
#ifndef CORE_ACCIDENT_H
#define CORE_ACCIDENT_H

#include "core/base/err.h"
#include "core/state/event.h"

struct engine;

/* Returns true if accident_check() can refuse an event of this kind. */
static inline bool accident_is_possible(enum event_kind kind)
{
	return kind == EVENT_LEASE_REMOVE || kind == EVENT_FREEZE || kind == EVENT_UNFREEZE;
}

/* Returns OK if the host may step `event`. `host` is the sender's number, and `boot_ns` the engine's time. Otherwise returns:
 *
 *   ERR_PERMISSION  if it would remove another user's lease, or if only a hold lets it change another user's freeze. Also if it
 *                   would lift another user's freeze that has no label, without naming that user in event::freezer.
 *   ERR_ABSENT      if the freeze is not of the user that it names
 *   ERR_EXISTS      if it would shorten the freeze of another process, without repeating its label or its reason */
enum err accident_check(
	const struct engine *engine, const struct event *event, uint32_t host, uint64_t boot_ns);

#endif
