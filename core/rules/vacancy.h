/* Vacant holds: orphans whose descriptor no process has any more. The host keeps one for a moment after its start, because the
 * outcome of its job may still arrive. That must cost no request its lock, so a try or a timeout waits for the hold's end. */
#ifndef CORE_VACANCY_H
#define CORE_VACANCY_H

#include "core/state/claim.h"

/* Marks an orphan as vacant, until the host closes it. Logs nothing. */
void orphan_vacate(struct engine *engine, const struct event *event);

/* Returns true if a claim outlasts its deadline: it is a vacant hold, or a waiter that the end of one may admit. */
bool vacancy_spares(const struct claim *claim);

/* Has the deadline of such a claim fire again shortly. */
void vacancy_await(struct engine *engine, struct claim *claim);

/* Returns the oldest waiter that has outlasted its deadline and has no reason for that any more, or NULL. It must fail at
 * once, or it would keep a later try from a free lock. */
struct claim *vacancy_waited_in_vain(struct engine *engine);

#endif
