/* Threads that wait for a lock and hold it for a while, on behalf of the page. */
#ifndef TOOLS_PLAYGROUND_WEB_TAKER_H
#define TOOLS_PLAYGROUND_WEB_TAKER_H

#include "http.h"

/* Queues for the lock `name`, also while it is frozen, and holds it for `hold_ms` or until it is
 * lost. Returns at once, with false if too many takers are running. */
bool taker_start(const struct web_options *options, const char *name, int hold_ms);

#endif
