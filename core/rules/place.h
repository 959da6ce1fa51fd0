/* Changes the place of a waiter in its queues, or cancels it. The rules for granting know only places, so they need not know
 * why a waiter stands where it does. fair.h also moves waiters.
 *
 * Groups cannot block each other as long as all queues agree on one order of the waiters. Each move keeps that so. */
#ifndef CORE_PLACE_H
#define CORE_PLACE_H

#include "core/state/event.h"

struct claim;
struct engine;
struct link;
struct list;

/* Suppose that a waiter moves forward at one of its names, `link`, to just before `place`. Returns the place before which it must
 * then stand at its name `other`, so that it also precedes there all whom it has passed. That may be its own place. */
struct list *place_matching(
	const struct link *link, const struct list *place, const struct link *other);

/* Makes that move, at all the waiter's names. */
void place_advance(struct engine *engine, struct link *link, struct list *place);

/* Moves a waiter to the front of all its queues, and marks it as claim::first. */
void place_first(struct engine *engine, struct claim *claim);

/* Applies an EVENT_CANCEL or an EVENT_FIRST, and answers it. */
void place_command(struct engine *engine, const struct event *event, struct effects *fx);

#endif
