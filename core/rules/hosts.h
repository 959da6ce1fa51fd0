/* The rules for claims whose process has a host, as all do in a cluster.
 *
 * Only its own host can tell a process that its hold is lost, and it must do so before another process gets the lock. So the
 * TTL of such a hold never fires, and EVENT_BREAK only checks the request and answers with the id of the hold. The hold
 * ends by its host's EVENT_YIELD, or by EVENT_GONE. */
#ifndef CORE_HOSTS_H
#define CORE_HOSTS_H

#include "core/state/event.h"

struct engine;

/* Apply EVENT_WITHDRAW, EVENT_YIELD and EVENT_GONE. */
void claim_withdraw(struct engine *engine, const struct event *event, struct effects *fx);
void hold_yield(struct engine *engine, const struct event *event, struct effects *fx);
void host_gone(struct engine *engine, const struct event *event);

/* Returns the id of the next claim of the same host after `id`, or 0. Leaves out held leases and interrupted waiters. Stores
 * locker::handle of a claim on a file, else 0. */
uint64_t host_claim_after(const struct engine *engine, uint64_t id, uint64_t *handle);

/* Returns the id of the next claim that engine_notice() would report, or 0. */
uint64_t host_notice(struct engine *engine);

/* Calls `use` with the host of each claim, freeze and file. */
void hosts_in_use(
	const struct engine *engine, void (*use)(void *context, uint32_t host), void *context);

/* Returns the settings that all hosts share. */
const struct settings *hosts_settings(const struct engine *engine);

#endif
