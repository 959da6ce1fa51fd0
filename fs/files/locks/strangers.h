/* Refuses the waiters that have lost the right to a declared name, so that they do not keep others from the lock.
 *
 * Only a waiter's own host knows the waiter's Unix groups. The host checks all its waiters after a change in declared/.
 * It then checks those that lack the right twice a second. A waiter has two seconds to regain the right, since install(1)
 * makes a declaration unwritable for a moment. */
#ifndef FS_STRANGERS_H
#define FS_STRANGERS_H

#include "fs/files/common/daemon.h"
#include "fs/files/common/request.h"

/* Notes that a request goes to the engine although declared/ denies its user the lock name. The engine may still queue
 * the request, for example after a restart, so strangers_check() must look at it later. */
void stranger_note(struct daemon *daemon, struct request *request);

/* Returns when strangers_check() is due (CLOCK_MONOTONIC, ns), or NEVER. */
uint64_t strangers_deadline(const struct daemon *daemon);

/* Checks this host's waiters against the declarations, and refuses those that have lacked the right for two seconds. The
 * next requests_settle() sends the refusals. */
void strangers_check(struct daemon *daemon);

#endif
