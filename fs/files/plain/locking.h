/* Handles a flock(2) or fcntl(2) request for a lock, from its arrival to its reply. In a cluster the request may first
 * have to wait on its host, see lost/parking.h. */
#ifndef FS_LOCKING_H
#define FS_LOCKING_H

#include "file_lock.h"

/* Handles a flock(2) or fcntl(2) call that asks for a lock. Replies once, now or later. */
void locking_begin(struct daemon *daemon, fuse_req_t req, const struct lock_call *call);

#endif
