/* Follows the mount's audit log in a single thread, on behalf of all clients of the web server. */
#ifndef TOOLS_PLAYGROUND_WEB_AUDIT_H
#define TOOLS_PLAYGROUND_WEB_AUDIT_H

#include <stdint.h>

/* A thread's main function, which follows the audit log and passes each line to events_append() once. `mount` is the path
 * of the mount point. While that is not mounted, the thread waits. It never returns. */
void *audit_follow(void *mount);

/* Returns the number of new audit log lines since the last call. It leaves out the old lines that are read on opening the
 * log, and the lines about files/items. */
uint64_t audit_take_count(void);

#endif
