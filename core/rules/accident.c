/* See accident.h. */
#include "accident.h"

#include <string.h>

#include "core/state/state.h"
#include "freeze.h"
#include "lease.h"

#define SLACK_MS 5000 /* a freeze until a time of day may end a little earlier if it is repeated */

/* Returns true if the sender of an EVENT_FREEZE has set this freeze, or shows that it knows the freeze. */
static bool knows(const struct freeze *freeze, const struct event *event, uint32_t host)
{
	if (freeze->pid && freeze->pid == event->who.process.pid && freeze->host == host)
		return true;
	return event->why && *event->why && strcmp(event->why, freeze->reason) == 0;
}

enum err accident_check(
	const struct engine *engine, const struct event *event, uint32_t host, uint64_t boot_ns)
{
	if (event->kind == EVENT_LEASE_REMOVE)
		return lease_to_break(engine, event) ? ERR_PERMISSION : OK;
	const struct freeze *freeze = freeze_named(engine, event->name);

	if (freeze && event->freezer && event->freezer - 1 != freeze->uid)
		return ERR_ABSENT;
	if (!freeze || *freeze->key.label)
		return OK;
	if (!freeze_may_lift(engine, freeze, &event->who))
		return freeze_yields_to_holder(engine, freeze, &event->who) ? ERR_PERMISSION : OK;
	if (event->kind == EVENT_UNFREEZE)
		return freeze->uid == event->who.uid || event->freezer ? OK : ERR_PERMISSION;
	if (knows(freeze, event, host))
		return OK;
	if (deadline_after(boot_ns, event->ttl_ms + SLACK_MS) < freeze->timer.deadline_ns)
		return ERR_EXISTS;
	return OK;
}
