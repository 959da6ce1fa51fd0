/* A request in the queue of a lock: what the next server needs to give it the same place. See carry_wait and carry_pause. */
#ifndef FS_WAIT_H
#define FS_WAIT_H

#include "fs/carry/carry.h"
#include "fs/system/fuse.h"

struct daemon;

/* Returns the entry for the request in hand, which has one already if it waited before a restart. Returns 0 if there are
 * too many. */
uint32_t wait_enter(struct daemon *daemon);

/* Sends a request for a lock or a lease to the engine, as a new one or as one that waited before a restart. `wait` is its entry, and
 * `inode` its file. Returns true if it waits now. Otherwise it may be answered and freed already. */
bool wait_ask(struct daemon *daemon, uint32_t wait, uint64_t inode, struct event *event);

/* Notes that a request was interrupted. Its thread may come back for the same place. Returns the note, or NULL if that
 * thread is gone. */
const struct carry_pause *wait_pause(
	struct daemon *daemon, uint32_t wait, uint64_t inode, enum mode mode, fuse_req_t req);

/* Returns the event that keeps the place of such a thread after a restart, without its spec. */
struct event wait_paused_event(struct daemon *daemon, const struct carry_pause *pause);

#endif
