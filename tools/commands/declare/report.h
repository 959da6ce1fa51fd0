/* What lokt declare prints. `jobs`, `before` and `after` are jobs.json. */
#ifndef TOOLS_DECLARE_REPORT_H
#define TOOLS_DECLARE_REPORT_H

#include <stdbool.h>

#include <cjson/cJSON.h>
#include <stdint.h>

struct mount;

/* Prints the declaration of a name or prefix, or with NULL all. */
void declared_print(const struct mount *mount, const cJSON *jobs, const char *pattern, bool json);

/* Names the recent users whom a change has shut out, and what they still hold. Also names what it takes out of a freeze. */
void losers_say(const struct mount *mount, const cJSON *before, const cJSON *after);

/* Prints the steps that drain each lock whose users block the change to the size `slots`. `slots` is 0 if the size is to come
 * from a wider declaration. */
void resize_say(const struct mount *mount, const char *pattern, uint32_t slots);

#endif
