/* Finds the declaration and the freezes that apply to a lock that has no status of its own.
 *
 * The status of a lock in use lists its declaration and freezes. But `lokt jobs` also shows idle names, and its web page
 * shows past freezes. For those, this module matches the name against declarations and against freezes on a prefix or on
 * @all. No other module of the command does that. */
#ifndef TOOLS_POLICY_H
#define TOOLS_POLICY_H

#include <stdbool.h>

#include "client/view/view.h"

struct prefix_index {
	struct prefix_entry *all;
	size_t count;
};

/* A mount's declarations and freezes, indexed by name. A zeroed policy has none. */
struct policy {
	struct prefix_index declared, freezes;
};

/* Indexes the declarations in `records` and the list `freezes`, which must outlive the result. Either may be NULL. Call
 * policy_finish() afterwards. */
struct policy policy_make(const struct records *records, const struct freeze_view *freezes);

void policy_finish(struct policy *policy);

/* Returns the declaration that governs `name`, which is a lock name or a prefix such as "prod-*". An exact match wins, and
 * then the longest declared prefix. Returns NULL if there is none. */
const struct declaration *policy_declared(const struct policy *policy, const char *name);

/* Returns true if a freeze on `pattern` applies to `name`. If `name` is a prefix, the freeze must cover every name with that
 * prefix. Pass true for `spares` if the freeze skips names that are declared for other teams. */
bool policy_reaches(
	const struct policy *policy, const char *pattern, bool spares, const char *name);

/* Returns true if `freeze`, from the status, applies to the name `pattern`. If `pattern` is a prefix, it is enough that the
 * freeze applies to some name with that prefix. */
bool policy_touches(
	const struct policy *policy, const struct freeze_view *freeze, const char *pattern);

/* Iterates over the freezes that apply to `name`. Pass NULL as `freeze` to get the first, and the previous result to get the
 * next. Returns NULL at the end. */
const struct freeze_view *policy_freeze_next(
	const struct policy *policy, const char *name, const struct freeze_view *freeze);

/* Among the freezes that apply to `name`, returns the freeze that ends last. Returns NULL if none applies. */
const struct freeze_view *policy_freeze(const struct policy *policy, const char *name);

#endif
