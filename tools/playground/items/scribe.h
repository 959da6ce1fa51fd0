/* Combines the database writes of all nodes, because a commit in etcd costs about the same for one line as for many. Busy
 * nodes send their lines to the scribe, a thread on the node of etcd's leader, which appends them all with one write. */
#ifndef ITEMS_SCRIBE_H
#define ITEMS_SCRIBE_H

#include "logfile.h"
#include "playground/web/web.h"

/* The result of scribe_ask(). */
enum scribing {
	SCRIBE_UNASKED, /* the caller appends the lines itself */
	SCRIBE_DONE,    /* they are committed; this node's mount may not show them yet */
	SCRIBE_UNSURE,  /* they may be appended at any time, or never */
};

/* The longest wait for the scribe, and then for its lines. */
#define SCRIBE_WAIT_US 100000

/* The most bytes that the scribe takes from one node at a time. */
#define SCRIBE_SHARE (LOGFILE_APPEND_MAX / WEB_NODES)

/* Starts this node's scribe. Returns false after printing why. */
bool scribe_start(const struct web_options *options);

/* Has lines appended to the open file of a log. Only one thread may call it. */
enum scribing scribe_ask(const struct logfile *log, const char *lines, size_t len);

#endif
