/* Keeps the requests that the server has read but cannot handle yet. Each waits in a list, in order of arrival, and has
 * a copy in the spool for the next server. unnamed.h and loading.h say why a request may have to wait. */
#ifndef FS_DEFERRED_H
#define FS_DEFERRED_H

#include "core/base/list.h"
#include "fs/system/fuse/wire.h"

struct daemon;

struct deferred {
	struct list link;
	struct wire wire;
	uint64_t due_ns; /* when the request times out, on CLOCK_MONOTONIC; initially NEVER */
	uint32_t copy;   /* the number of the request's copy in the spool */
	size_t len;
	_Alignas(uint64_t) char data[];
};

/* Puts the current request aside at the end of `list`, which owns the copy. Replies with ENOMEM if there is no
 * memory. */
void deferred_add(struct daemon *daemon, struct list *list, const struct wire *wire,
	const void *data, size_t len);

/* Returns the request in `list` that has the FUSE id `unique`, or NULL. */
struct deferred *deferred_find(const struct list *list, uint64_t unique);

/* deferred_handle() handles a delayed request as if it had just arrived. deferred_answer() replies to it with the errno
 * `error`. Both free it. */
void deferred_handle(struct daemon *daemon, struct deferred *deferred);
void deferred_answer(struct daemon *daemon, struct deferred *deferred, int error);

/* Replies to all delayed requests in `list` with the errno `error`, and frees them. */
void deferred_refuse(struct daemon *daemon, struct list *list, int error);

#endif
