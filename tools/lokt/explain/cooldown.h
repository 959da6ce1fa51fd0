/* Computes when a job in a cooldown can run again. The answer depends on the request, since --retry allows an earlier run
 * after a failure. */
#ifndef TOOLS_COOLDOWN_H
#define TOOLS_COOLDOWN_H

#include <stdbool.h>
#include <stdint.h>

#include <cjson/cJSON.h>

struct mount;
struct request;

/* Adds the member "next_run_ms" to each cooldown in `status`, which may cover one lock or all. The value is the time until
 * the cooldown lets `request` run. If `request` is NULL, it is the shortest such time among the waiters with --retry, and is
 * left out if there are none. This reads the mount only if `status` covers one lock and --retry may shorten its cooldown. */
void next_runs_note(const struct mount *mount, cJSON *status, const struct request *request);

/* Returns the time until a job in a cooldown may run again. That is the "next_run_ms" that next_runs_note() has added, or
 * else the time until the cooldown ends. Returns -1 if `cooldown` is NULL. */
int64_t cooldown_next_ms(const cJSON *cooldown);

/* Returns true if --retry may shorten this cooldown, because the run that started it has failed or has not succeeded yet. */
bool cooldown_allows_retry(const cJSON *cooldown);

/* Describes a cooldown from a lock's status: "in a cooldown (last run by ada 12 s ago, exited with 0, next run in 48 s)".
 * Calling next_runs_note() first is optional. The result lasts until str_release(). */
const char *cooldown_text(const cJSON *cooldown);

#endif
