/* The requests that a new server finds: those that the last one left unanswered, and those that no server had read. */
#ifndef FS_RESENT_H
#define FS_RESENT_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "fs/system/fuse/wire.h"

struct daemon;

struct resent {
	void *data; /* owned; NULL once it was handled */
	size_t len;
	struct wire wire;
	/* Interrupted waiters from before this time go ahead of it. 0: it asks for no lock. */
	uint64_t since_ns;
	uint32_t copy;    /* in the spool */
	uint32_t wait;    /* its entry, of an open of a lock that had come; 0: of none */
	bool interrupted; /* its INTERRUPT is in the list too */
};

/* Returns true for a request that may ask for a lock. */
static inline bool resent_may_wait(const struct resent *resent)
{
	return resent->wire.kind == WIRE_OPEN || resent->wire.kind == WIRE_LOCK;
}

struct resents {
	struct resent *list; /* in order of arrival; owned */
	size_t count;
};

/* Collects the unanswered requests of the spool, and all that the kernel has. Returns false if there is no memory. */
bool resents_read(struct daemon *daemon, struct resents *resents);

/* The request of this number, or NULL. */
struct resent *resent_find(const struct resents *resents, uint64_t unique);

/* Handles a request, once. */
void resent_handle(struct daemon *daemon, struct resent *resent);

/* Sets resent::since_ns of each request for a lock. A request without an entry, such as one that the log has granted, gets the time
 * of the next one that has its first place, or else UINT64_MAX. */
void resents_date(const struct daemon *daemon, struct resents *resents);

#endif
