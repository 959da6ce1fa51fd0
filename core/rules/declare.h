/* Checks changes to the files in declared/, and checks requests for locks against those declarations. state/declared.h
 * has the declarations themselves. */
#ifndef CORE_DECLARE_H
#define CORE_DECLARE_H

#include "core/state/declared.h"

/* Checks an EVENT_CHANGE that creates, links, renames or removes a name in declared/. `at` and `over` are the existing
 * entries at change::at and at change::to, the target of a rename. Each may be NULL.
 *
 * Returns OK, ERR_PERMISSION, ERR_INVALID, ERR_TOO_LONG or ERR_TOO_BIG. Returns ERR_EXISTS for a second declaration of a
 * name, and ERR_HELD if a lock that is in use would get another number of slots, or would begin or cease to be a pool
 * with named slots or one of its slots. */
enum err declare_check(const struct engine *engine, const struct event *event,
	const struct dentry *at, const struct dentry *over);

/* Finds a declaration that sets a different number of slots than `spec` asks for, on any of the requested names. Returns
 * false if there is none. */
bool declaration_resizes(
	const struct engine *engine, const struct spec *spec, struct declaration *found);

/* Returns the reason for which the declarations refuse a request for a new grant, or REASON_NONE.
 *
 * The requester's host sets actor::barred if the user lacks the right to take the lock. That host may have seen outdated
 * declarations, so the user is refused only if the engine's own check agrees.
 *
 * After REASON_NONE, `*named` is false only if the request has nothing to do with a pool of state/named.h. */
enum reason declared_refusal(const struct engine *engine, const struct event *event, bool *named);

#endif
