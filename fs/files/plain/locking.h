/* A request for a lock on a file, from its arrival to its reply.
 *
 * In a cluster, a waiter is parked on its host while a lost lock is in its way (lost_lock.h), or while the host has no session. It is in
 * no queue of the engine then, so it holds up no other host. The end of a session parks all its waiters. */
#ifndef FS_LOCKING_H
#define FS_LOCKING_H

#include "file_lock.h"

/* Handles a call that asks for a lock through an open file. Replies once, now or later. */
void locking_begin(struct daemon *daemon, fuse_req_t req, const struct lock_call *call);

/* Sends the parked waiters that may now queue to the engine, in order of arrival. If the daemon is stopping, it refuses them all. */
void lockings_resume(struct daemon *daemon);

/* Returns the number of parked waiters for a file in run/ or files/. */
size_t lockings_parked(const struct daemon *daemon, uint64_t file);

#endif
