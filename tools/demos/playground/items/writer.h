/* Runs the thread that queues this node's changes to items, and commits many of them at a time. */
#ifndef ITEMS_WRITER_H
#define ITEMS_WRITER_H

#include "store.h"

/* Starts two threads: one commits item changes, and the other compacts the database log. `node` points to this node's id.
 * Returns false after a message on failure. */
bool writer_start(const int *node);

/* Queues an item change for the database log, without blocking. The writer thread later stores the result in `pending`
 * and calls `pending->done`, which must drop the reference in `pending->version`. */
void writer_submit(const cJSON *line, struct pending *pending);

#endif
