/* Warns of names that a team's freeze of a prefix does not reach, since another team governs them. */
#ifndef TOOLS_SPARED_H
#define TOOLS_SPARED_H

#include <cjson/cJSON.h>

/* Prints a warning for each declaration in `jobs` whose names `freeze` skips because another team governs them. It leaves
 * out those that the freeze already skipped in `before`. Both are jobs.json, and `before` may be NULL. */
void spared_say(const cJSON *freeze, const cJSON *jobs, const cJSON *before);

#endif
