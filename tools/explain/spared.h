/* Warns of names that a team's freeze of a prefix does not reach, since another team governs them. */
#ifndef TOOLS_SPARED_H
#define TOOLS_SPARED_H

#include <cjson/cJSON.h>

/* Names the declarations of `jobs` that the freeze spares, except those whose names it spared in `before`. Both are
 * jobs.json, and `before` may be NULL. */
void spared_say(const cJSON *freeze, const cJSON *jobs, const cJSON *before);

#endif
