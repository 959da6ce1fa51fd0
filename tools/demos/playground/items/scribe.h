/* Combines the database writes of all nodes, because a commit in etcd costs about the same for one line as for many. The
 * nodes send their lines to the scribe, a thread on the node of etcd's leader, which appends them all with one write. */
#ifndef ITEMS_SCRIBE_H
#define ITEMS_SCRIBE_H

#include "logfile.h"
#include "playground/web/web.h"

/* The result of scribe_ask(). */
enum scribing {
	SCRIBE_UNASKED, /* the lines were not sent, so the caller must append them itself */
	SCRIBE_DONE,    /* the lines are committed, but this node's mount may not show them yet */
	/* The lines were sent but not confirmed; they may be appended later, or never. */
	SCRIBE_UNSURE,
};

/* How long a node waits for the reply in scribe_ask(). It then waits as long again for the lines to appear on its
 * mount. */
#define SCRIBE_WAIT_US 100000

/* The most bytes that one call of scribe_ask() can send. */
#define SCRIBE_SHARE (LOGFILE_APPEND_MAX / WEB_NODES)

/* Starts this node's scribe, the thread that appends the lines of all nodes to the database log while this node is etcd's
 * leader. Returns false after a message on failure. */
bool scribe_start(const struct web_options *options);

/* Asks the node of etcd's leader to append `lines` to the current file of the database log. Only one thread may call
 * it. */
enum scribing scribe_ask(const struct logfile *log, const char *lines, size_t len);

#endif
