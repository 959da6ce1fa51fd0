/* Vacant holds. An orphan is a hold from a mount that is gone, and it is vacant once no process has its descriptor. A
 * host that has just started keeps a vacant hold for a moment, because the outcome of its job may still arrive. No
 * request may fail because of that delay. So a try, or a waiter whose timeout has passed, waits until the vacant hold
 * ends. */
#ifndef CORE_VACANCY_H
#define CORE_VACANCY_H

#include "core/state/claim.h"

/* Marks the orphaned hold event::id as vacant: no process has its descriptor. The hold stays until the host closes it.
 * Logs nothing. */
void orphan_vacate(struct engine *engine, const struct event *event);

/* Returns true if a claim may stay past its deadline. That is so for a vacant hold, and for a waiter that may get its
 * lock when a vacant hold ends. */
bool vacancy_spares(const struct claim *claim);

/* Postpones by a moment the deadline of a claim for which vacancy_spares() is true, so that the claim is checked
 * again. */
void vacancy_await(struct engine *engine, struct claim *claim);

/* Returns the oldest waiter that was kept past its deadline for a vacant hold, but for which vacancy_spares() is now
 * false. Returns NULL if there is none. The caller must fail that waiter at once, or it would keep a later try from a
 * free lock. */
struct claim *vacancy_waited_in_vain(struct engine *engine);

#endif
