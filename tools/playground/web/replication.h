/* The sources of the replication stream: the audit log, its rate, and the time of a commit. */
#ifndef TOOLS_PLAYGROUND_WEB_REPLICATION_H
#define TOOLS_PLAYGROUND_WEB_REPLICATION_H

#include "http.h"

/* Starts their threads. Returns false, after printing why, if that fails. */
bool replication_start(const struct web_options *options);

#endif
