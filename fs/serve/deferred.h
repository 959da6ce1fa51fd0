/* Keeps the requests that the server has read but cannot handle yet. Each waits in a list, in order of arrival, and has
 * a copy in the spool for the next server. unnamed.h and loading.h say why a request may have to wait. */
#ifndef FS_DEFERRED_H
#define FS_DEFERRED_H

#include "core/base/list.h"
#include "fs/system/wire.h"

struct daemon;

struct deferred {
	struct list link;
	struct wire wire;
	uint64_t due_ns; /* when it fails, on CLOCK_MONOTONIC; NEVER at first */
	uint32_t copy;   /* in the spool */
	size_t len;
	_Alignas(uint64_t) char data[];
};

/* Appends the request in hand to a list, which owns it. Answers it with ENOMEM if there is no memory. */
void deferred_add(struct daemon *daemon, struct list *list, const struct wire *wire,
	const void *data, size_t len);

/* Returns the request of a list that has this number, or NULL. */
struct deferred *deferred_find(const struct list *list, uint64_t unique);

/* Handle a request as if it had just come, or answer it with an errno. Both free it. */
void deferred_handle(struct daemon *daemon, struct deferred *deferred);
void deferred_answer(struct daemon *daemon, struct deferred *deferred, int error);

/* Answers all requests of a list with an errno. */
void deferred_refuse(struct daemon *daemon, struct list *list, int error);

#endif
