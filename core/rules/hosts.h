/* Implements the rules that apply only in a cluster, where each claim belongs to one host.
 *
 * A holder must learn that its lock is lost before another process gets the lock, and only the holder's own host can
 * notify it. So the engine never ends a hold when its TTL expires, and EVENT_BREAK only checks the request and returns
 * the hold's id. The hold ends when its host sends EVENT_YIELD, or when EVENT_GONE reports that the host is gone. */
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
