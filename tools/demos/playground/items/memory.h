/* Aborts the process when an allocation fails. A node that skipped a line of the database log for lack of memory would
 * disagree with the other nodes. So it crashes instead, and rereads that log after its restart. */
#ifndef ITEMS_MEMORY_H
#define ITEMS_MEMORY_H

#include <stdio.h>
#include <stdlib.h>

/* Returns `memory`, the result of an allocation. Aborts the process if `memory` is NULL. */
static inline void *allocated(void *memory)
{
	if (!memory) {
		fputs("cannot keep the items: out of memory; restart this node\n", stderr);
		abort();
	}
	return memory;
}

#endif
