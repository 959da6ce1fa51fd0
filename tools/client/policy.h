/* A mount's declarations, and its freezes on a prefix or on @all, for names that have no status of their own.
 *
 * The status of a name in use says which declaration and which freezes govern it. The board also has idle names, and the page
 * has past freezes. They find the answer here and nowhere else. */
#ifndef TOOLS_POLICY_H
#define TOOLS_POLICY_H

#include <stdbool.h>

#include <cjson/cJSON.h>

#include "stems.h"

/* The caller sets the two files and keeps owning them. Either may be NULL. The indexes begin as zeros. */
struct policy {
	const cJSON *records; /* jobs.json */
	const cJSON *status;  /* status.json */
	struct stems declared, freezes;
};

/* Makes the answers below quick, for a caller with many names. Call policy_finish() afterwards. */
void policy_index(struct policy *policy);

/* Frees the indexes. */
void policy_finish(struct policy *policy);

/* Returns the declaration that governs a name or covers a prefix: its own, or else that of its longest prefix, or NULL. */
const cJSON *policy_declared(const struct policy *policy, const char *name);

/* Returns true if a freeze on `pattern` applies to a name, or to all of a prefix. `spares` is that of the freeze. */
bool policy_reaches(
	const struct policy *policy, const char *pattern, bool spares, const char *name);

/* Returns true if a freeze of the status applies to a name, or to any name with a prefix. */
bool policy_touches(const struct policy *policy, const cJSON *freeze, const char *pattern);

/* Returns the next freeze after `freeze` that applies to a name, or the first one for NULL. Returns NULL at the end. */
const cJSON *policy_freeze_next(const struct policy *policy, const char *name, const cJSON *freeze);

/* Returns the one of those that ends last, or NULL. */
const cJSON *policy_freeze(const struct policy *policy, const char *name);

#endif
