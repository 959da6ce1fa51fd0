/* The store of items: the log on the mount, and the table in memory that is built from it. Any thread may call the
 * functions that return an int. Each of them first reads the log's new lines, and returns 0 or the mount's errno. */
#ifndef ITEMS_STORE_H
#define ITEMS_STORE_H

#include <sys/queue.h>

#include "table.h"

/* A line that waits for its result. */
struct pending {
	STAILQ_ENTRY(pending) link;
	char *line;
	int err; /* of the mount; the line may still apply */
	enum verdict verdict;
	struct version *version; /* the item after the line, or NULL */
	void (*done)(struct pending *pending);
};

STAILQ_HEAD(pendings, pending);

/* Names the mount, before any other call. It does no I/O. */
void store_init(const char *mount);

/* Commits the first lines of `queue`, or fails all, and moves those to `finished`. Only one thread may call it. */
void store_write(struct pendings *queue, struct pendings *finished);

/* Replaces the log with a snapshot, if it has grown by the size of one and `slack` bytes. Writes go on meanwhile.
 * After an error the next compaction does the work. Only one thread may call it. */
void store_compact(size_t slack);

/* Removes the logs of version 0.1.0. It reads no lines, and fails with EBADF until the new log is open. */
int store_tidy(void);

/* Adds the versions of an item to `found`, oldest first. */
int store_history(const char *id, struct versions *found);

/* Adds the matching items to `found`. */
int store_search(const struct query *query, struct versions *found);

/* Stores how many changes this node has applied, and unless `recent` is NULL the last of them. */
int store_position(long long *seq, struct change recent[TABLE_RECENT]);

#endif
