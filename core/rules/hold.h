/* What happens to a hold between its grant and its end. */
#ifndef CORE_HOLD_H
#define CORE_HOLD_H

#include "core/state/event.h"

struct claim;
struct engine;
struct lock;

/* How a holder parted from its hold, as in struct event. Zeros mean a release without an outcome. */
struct parting {
	enum reason reason;
	int32_t signal;
	uint32_t outcome;
	bool returned; /* as record::returned */
};

/* Applies an EVENT_OUTCOME, and answers it. Only the first one of a hold gets a line, which is owed if the log cannot take it. */
void hold_report(struct engine *engine, const struct event *event, struct effects *fx);

/* Ends a hold, lost or not, with its record. A lost one takes no outcome. */
void hold_end(
	struct engine *engine, struct claim *claim, struct parting parting, struct effects *fx);

/* Marks a hold for holds_end(). One event may end more holds than the effects have room for. */
void hold_end_soon(struct engine *engine, struct claim *claim, const struct event *event);

/* Ends the marked holds while there is room. */
void holds_end(struct engine *engine, struct effects *fx);

/* Returns a hold on this lock that a process of event::family has, or NULL. */
struct claim *family_hold(const struct lock *lock, const struct event *event);

/* The last descriptor was closed, by its holder or by the kernel for one that died; or a lease that was
 * being taken is given back. */
void hold_close(struct engine *engine, const struct event *event, struct effects *fx);

/* A TTL starts again: by the descriptor, or by name for what the writer or its family holds. */
void hold_renew(struct engine *engine, const struct event *event, struct effects *fx);
void hold_renew_name(struct engine *engine, const struct event *event, struct effects *fx);

/* Somebody takes a hold away, naming the grant he means. */
void hold_break(struct engine *engine, const struct event *event, struct effects *fx);

/* The process that a hold is bound to is gone, its descriptor is not. */
void hold_prune(struct engine *engine, const struct event *event, struct effects *fx);

/* Takes a hold from its holder; its record is already made. */
void hold_lose(struct engine *engine, struct claim *claim);

/* The same for somebody who has the right to; with its record and the answer. */
void hold_force_break(
	struct engine *engine, struct claim *claim, const struct event *event, struct effects *fx);

/* Gives a TTL a new start and answers. TIME_NONE: with the TTL it has. Returns the renewal's record, or NULL if
 * it is refused for event::unlogged. */
struct record *claim_renew(
	struct engine *engine, struct claim *claim, const struct event *event, struct effects *fx);

#endif
