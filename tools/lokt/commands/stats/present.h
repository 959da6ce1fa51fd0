/* Converts each current holder, waiter and freeze in status.json to a struct run. */
#ifndef TOOLS_STATS_PRESENT_H
#define TOOLS_STATS_PRESENT_H

#include "client/view/view.h"
#include "run.h"

/* A callback that receives a hold, a wait or another event at the lock `name`. For a group of locks (a+b) it is called
 * once for each lock. */
typedef void present_visit(const char *name, const struct run *run, void *data);

/* Calls `see` for each freeze, holder and waiter in `status`. `now_ms` is the time of that
 * status, in ms since 1970. */
void present_each(const struct mount_view *status, int64_t now_ms, present_visit *see, void *data);

#endif
