/* Computes when a job in a cooldown can run again. A request with --retry may pass a cooldown sooner, so the answer depends
 * on the request. */
#ifndef TOOLS_COOLDOWN_H
#define TOOLS_COOLDOWN_H

#include <stdbool.h>
#include <stdint.h>

#include <cjson/cJSON.h>

struct mount;
struct request;

/* Adds "next_run_ms" to each cooldown in a status, of one name or of all. It is the time until `request` can pass the
 * cooldown. If `request` is NULL, it is the shortest such time among the waiters with --retry, and is left out if there are
 * none. The mount is read only for the status of one name, and only if a retry may pass. */
void next_runs_note(const struct mount *mount, cJSON *status, const struct request *request);

/* Returns the time until the next run: the cooldown's "next_run_ms" from next_runs_note(), or else the time until the
 * cooldown ends. Returns -1 if `cooldown` is NULL. */
int64_t cooldown_next_ms(const cJSON *cooldown);

/* Returns true if the last run of a cooldown has not succeeded, or not yet. */
bool cooldown_allows_retry(const cJSON *cooldown);

/* Returns "in a cooldown (last run by ada 12 s ago, exited with 0, next run in 48 s)" of a cooldown as status/<name>.json
 * has it, with or without next_runs_note(). It is a string of base/str.h. */
const char *cooldown_text(const cJSON *cooldown);

#endif
