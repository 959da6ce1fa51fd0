/* Finds the declaration and the freezes that apply to a lock that has no status of its own.
 *
 * The status of a lock in use lists its declaration and freezes. But `lokt jobs` also shows idle names, and its web page
 * shows past freezes. For those, this module matches the name against declarations and against freezes on a prefix or on
 * @all. No other module of the command does that. */
#ifndef TOOLS_POLICY_H
#define TOOLS_POLICY_H

#include <stdbool.h>

#include <cjson/cJSON.h>

#include "prefix_index.h"

/* A mount's declarations and freezes, for lookups by name. The caller sets `records` and `status` and keeps owning them;
 * either may be NULL. The indexes `declared` and `freezes` must start as zeros. */
struct policy {
	const cJSON *records; /* the parsed jobs.json, which has the declarations */
	const cJSON *status;  /* the parsed status.json, which has the freezes */
	struct prefix_index declared, freezes;
};

/* Builds the indexes that speed up the policy's lookups, for a caller with many names. Call policy_finish() afterwards. */
void policy_index(struct policy *policy);

/* Frees the indexes that policy_index() has built. */
void policy_finish(struct policy *policy);

/* Returns the declaration that governs `name`, which is a lock name or a prefix such as "prod-*". An exact match wins, and
 * then the longest declared prefix. Returns NULL if there is none. */
const cJSON *policy_declared(const struct policy *policy, const char *name);

/* Returns true if a freeze on `pattern` applies to `name`. If `name` is a prefix, the freeze must cover every name with that
 * prefix. Pass true for `spares` if the freeze skips names that are declared for other teams. */
bool policy_reaches(
	const struct policy *policy, const char *pattern, bool spares, const char *name);

/* Returns true if `freeze`, from the status, applies to the name `pattern`. If `pattern` is a prefix, it is enough that the
 * freeze applies to some name with that prefix. */
bool policy_touches(const struct policy *policy, const cJSON *freeze, const char *pattern);

/* Iterates over the freezes that apply to `name`. Pass NULL as `freeze` to get the first, and the previous result to get the
 * next. Returns NULL at the end. */
const cJSON *policy_freeze_next(const struct policy *policy, const char *name, const cJSON *freeze);

/* Among the freezes that apply to `name`, returns the freeze that ends last. Returns NULL if none applies. */
const cJSON *policy_freeze(const struct policy *policy, const char *name);

#endif
