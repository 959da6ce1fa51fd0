/* Finds the declaration and the freezes that apply to a name which has no status of its own. Those freezes are on a prefix
 * or on @all.
 *
 * The status of a name in use says which declaration and which freezes govern it. But `lokt jobs` also shows idle names,
 * and its web page shows past freezes. This module is the only place that works out the answer for them. */
#ifndef TOOLS_POLICY_H
#define TOOLS_POLICY_H

#include <stdbool.h>

#include <cjson/cJSON.h>

#include "stems.h"

/* A mount's declarations and freezes, for lookups by name. The caller sets `records` and `status` and keeps owning them;
 * either may be NULL. The indexes `declared` and `freezes` must start as zeros. */
struct policy {
	const cJSON *records; /* jobs.json */
	const cJSON *status;  /* status.json */
	struct stems declared, freezes;
};

/* Builds the indexes that speed up the policy's lookups, for a caller with many names. Call policy_finish() afterwards. */
void policy_index(struct policy *policy);

/* Frees the indexes. */
void policy_finish(struct policy *policy);

/* Returns the declaration that governs a name or covers a prefix: its own, or else that of its longest prefix, or NULL. */
const cJSON *policy_declared(const struct policy *policy, const char *name);

/* Returns true if a freeze on `pattern` applies to `name`. If `name` is a prefix, the freeze must cover all of it. `spares`
 * is true for a freeze that skips the names of other teams. */
bool policy_reaches(
	const struct policy *policy, const char *pattern, bool spares, const char *name);

/* Returns true if `freeze`, from the status, applies to the name `pattern`. If `pattern` is a prefix, it is enough that the
 * freeze applies to some name with that prefix. */
bool policy_touches(const struct policy *policy, const cJSON *freeze, const char *pattern);

/* Returns the next freeze after `freeze` that applies to a name, or the first one for NULL. Returns NULL at the end. */
const cJSON *policy_freeze_next(const struct policy *policy, const char *name, const cJSON *freeze);

/* Among the freezes that apply to `name`, returns the freeze that ends last. Returns NULL if none applies. */
const cJSON *policy_freeze(const struct policy *policy, const char *name);

#endif
