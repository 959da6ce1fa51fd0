/* Aborts the process when an allocation fails. A node that skipped a log line for lack of memory would disagree with the
 * other nodes. So it crashes instead, and reads the logs again when it is restarted. */
#ifndef ITEMS_MEMORY_H
#define ITEMS_MEMORY_H

#include <stdio.h>
#include <stdlib.h>

/* Returns the result of an allocation. Ends the process if it is NULL. */
static inline void *allocated(void *memory)
{
	if (!memory) {
		fputs("cannot keep the items: out of memory; restart this node\n", stderr);
		abort();
	}
	return memory;
}

#endif
