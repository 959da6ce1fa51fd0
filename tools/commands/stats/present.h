/* Converts each current holder, waiter and freeze in status.json to a struct run. */
#ifndef TOOLS_STATS_PRESENT_H
#define TOOLS_STATS_PRESENT_H

#include <cjson/cJSON.h>

#include "run.h"

/* Receives a run at the lock `name`. A group is reported once for each of its names. */
typedef void present_visit(const char *name, const struct run *run, void *data);

/* Calls `see` for each of them. `status` is from json_read(), and `now_ms` is its time. */
void present_each(const cJSON *status, int64_t now_ms, present_visit *see, void *data);

#endif
