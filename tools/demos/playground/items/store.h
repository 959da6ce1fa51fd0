/* Stores the items, which are the records of the playground's database. Changes go to a log on the mount, and a table in
 * memory is built from that log. Any thread may call the functions that return an int, which is 0 or the mount's errno.
 * All of them but store_tidy() first read the log's new lines. */
#ifndef ITEMS_STORE_H
#define ITEMS_STORE_H

#include <sys/queue.h>

#include "table.h"

/* A change to an item, as a line for the database log. It waits to be committed, and then gets the result. */
struct pending {
	STAILQ_ENTRY(pending) link;
	char *line;
	int err; /* 0, or the mount's errno; after an error the change may still take effect */
	enum verdict verdict;
	struct version *version; /* the item's newest version after this change, or NULL */
	void (*done)(struct pending *pending);
};

STAILQ_HEAD(pendings, pending);

/* Sets the mount point on which the items are stored. Call it before any other function of the store. It does no I/O. */
void store_init(const char *mount);

/* Commits as many changes from the head of `queue` as fit in one write, and moves them to `finished`. After an error, it
 * moves all changes there with the errno. Only one thread may call it. */
void store_write(struct pendings *queue, struct pendings *finished);

/* Replaces the database log with a snapshot, once the log has grown by the size of a snapshot plus `slack` bytes. Writes
 * continue meanwhile. Errors are ignored, since the next compaction makes up for them. Only one thread may call it. */
void store_compact(size_t slack);

/* Removes the 16 database logs that migrate() has read. Fails with EBADF until another call has opened the current
 * database log. */
int store_tidy(void);

/* Adds all stored versions of the item `id` to `found`, oldest first. */
int store_history(const char *id, struct versions *found);

/* Adds the items that match `query` to `found`. */
int store_search(const struct query *query, struct versions *found);

/* Sets `*seq` to the number of item changes that this node has applied. Unless `recent` is NULL, copies the latest
 * changes into it. */
int store_position(long long *seq, struct change recent[TABLE_RECENT]);

#endif
