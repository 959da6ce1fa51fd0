/* Starts the threads that feed the web page's stream of replication events. They send the audit log's lines, the
 * operations per second, and the latency of a commit. */
#ifndef TOOLS_PLAYGROUND_WEB_REPLICATION_H
#define TOOLS_PLAYGROUND_WEB_REPLICATION_H

#include "http.h"

/* Starts the threads that feed the event stream STREAM_REPLICATION. Returns false after a message on failure. */
bool replication_start(const struct web_options *options);

#endif
