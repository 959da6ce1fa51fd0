/* Follows the mount's audit log in a single thread, on behalf of all clients of the web server. */
#ifndef TOOLS_PLAYGROUND_WEB_AUDIT_H
#define TOOLS_PLAYGROUND_WEB_AUDIT_H

#include <stdint.h>

/* A thread that passes each line of the audit log of `mount`, a path, to events_append() once.
 * It waits while the mount is away, and never returns. */
void *audit_follow(void *mount);

/* Returns the number of lines that arrived since the last call, not counting history. */
uint64_t audit_take_count(void);

#endif
