/* Tells what the pid of a holder or waiter in the status means on this machine. */
#ifndef TOOLS_HOLDER_H
#define TOOLS_HOLDER_H

#include <stdbool.h>

#include <cjson/cJSON.h>

/* Returns true if the status marks `item`, such as a holder, as not "local". Its pid then means nothing on this machine. */
bool host_is_remote(const cJSON *item);

/* Returns true if this holder or waiter is a lease of `lokt guard --grace`. The "pid" of such a lease is the guard's. */
bool holder_has_grace(const cJSON *holder);

#endif
