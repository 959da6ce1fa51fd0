/* Runs the thread that queues this node's changes to items, and commits many of them at a time. */
#ifndef ITEMS_WRITER_H
#define ITEMS_WRITER_H

#include "store.h"

/* Starts the thread, and one that compacts the log. `node` is this one's id. Returns false after printing why. */
bool writer_start(const int *node);

/* Queues a line. It never blocks. The thread calls `pending->done` with the
 * result, which then owns `pending->version`. */
void writer_submit(const cJSON *line, struct pending *pending);

#endif
