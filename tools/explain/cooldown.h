/* When a job can run again after its last run. A cooldown does not know the --retry of the next request, so the time depends
 * on who asks. */
#ifndef TOOLS_COOLDOWN_H
#define TOOLS_COOLDOWN_H

#include <stdbool.h>
#include <stdint.h>

#include <cjson/cJSON.h>

struct mount;
struct request;

/* Adds "next_run_ms" to each cooldown in a status, of one name or of all. That is the time until `request` can pass it. With
 * NULL it is that of the first waiter with --retry, and is left out if there is none. The mount is read only for the status of
 * one name, and only if a retry may pass. */
void next_runs_note(const struct mount *mount, cJSON *status, const struct request *request);

/* Returns that time, or else the time until the cooldown ends, or -1 for NULL. */
int64_t cooldown_next_ms(const cJSON *cooldown);

/* Returns true if the last run of a cooldown has not succeeded, or not yet. */
bool cooldown_allows_retry(const cJSON *cooldown);

/* Returns "in a cooldown (last run by ada 12 s ago, exited with 0, next run in 48 s)" of a cooldown as status/<name>.json
 * has it, with or without next_runs_note(). It is a string of base/str.h. */
const char *cooldown_text(const cJSON *cooldown);

#endif
