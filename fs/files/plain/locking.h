/* A request for a lock on a file, from its arrival to its reply. In a cluster it may be parked, see lost/parking.h. */
#ifndef FS_LOCKING_H
#define FS_LOCKING_H

#include "file_lock.h"

/* Handles a call that asks for a lock through an open file. Replies once, now or later. */
void locking_begin(struct daemon *daemon, fuse_req_t req, const struct lock_call *call);

#endif
