/* What declared/ accepts, and what its declarations refuse. state/declared.h has the declarations themselves. */
#ifndef CORE_DECLARE_H
#define CORE_DECLARE_H

#include "core/state/declared.h"

/* Checks an EVENT_CHANGE that creates, links, renames or removes a name in declared/. `at` and `over` are the entries at its two
 * locations, or NULL. Returns OK, ERR_PERMISSION, ERR_INVALID, ERR_TOO_LONG or ERR_TOO_BIG; ERR_EXISTS for a second declaration of a
 * name; or ERR_HELD for a new size of a name that is in use. */
enum err declare_check(const struct engine *engine, const struct event *event,
	const struct dentry *at, const struct dentry *over);

/* Finds a declaration that gives one of a spec's names another size. Returns false if there is none. */
bool declaration_resizes(
	const struct engine *engine, const struct spec *spec, struct declaration *found);

/* Returns the reason for which the declarations refuse a request for a new grant, or REASON_NONE.
 *
 * It refuses a user only if its host has found it actor::barred too. That host may have been behind, so its word is not enough. */
enum reason declared_refusal(const struct engine *engine, const struct event *event);

#endif
