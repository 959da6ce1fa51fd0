/* The one thread that reads and writes all connections. */
#ifndef TOOLS_PLAYGROUND_WEB_LOOP_H
#define TOOLS_PLAYGROUND_WEB_LOOP_H

#include <microhttpd.h>
#include <stdbool.h>

/* The most servers in the loop: one for each address. */
enum { LOOP_SERVERS = 2 };

/* Starts the thread. The servers use epoll and have no thread of their own; the second may be NULL.
 * Returns false after printing why. */
bool loop_start(struct MHD_Daemon *const servers[LOOP_SERVERS]);

/* Resumes a suspended connection. Any thread may call it. */
void loop_resume(struct MHD_Connection *connection);

#endif
