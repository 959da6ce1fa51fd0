/* What lokt declare prints. `jobs`, `before` and `after` are jobs.json. */
#ifndef TOOLS_DECLARE_REPORT_H
#define TOOLS_DECLARE_REPORT_H

#include <stdbool.h>

#include <cjson/cJSON.h>
#include <stdint.h>

struct mount;

/* Prints the declaration of a name or prefix, or with NULL all. */
void declared_print(const struct mount *mount, const cJSON *jobs, const char *pattern, bool json);

/* After a change of declarations, prints the recent users who have lost the right to a name, and what they still hold. Also
 * prints the names that a freeze no longer reaches. `before` and `after` are jobs.json around the change. */
void losers_say(const struct mount *mount, const cJSON *before, const cJSON *after);

/* Prints how to drain each lock of `pattern` whose holders or waiters prevent its resize to `slots` slots. `slots` is 0 if
 * the new size is to come from a wider declaration. */
void resize_say(const struct mount *mount, const char *pattern, uint32_t slots);

#endif
