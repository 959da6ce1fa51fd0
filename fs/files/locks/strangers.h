/* Refuses the waiters that have lost the right to a declared name, so that they do not keep others from the lock.
 *
 * Only a waiter's own host knows its groups. The host checks its waiters after a change in declared/, and then twice a second
 * those that lack the right. A waiter has two seconds to regain it, since install(1) closes a declaration for a moment. */
#ifndef FS_STRANGERS_H
#define FS_STRANGERS_H

#include "fs/files/common/daemon.h"
#include "fs/files/common/request.h"

/* Notes a request that is sent to the engine although its user lacks the right. The engine may still queue it, for example
 * after a restart. */
void stranger_note(struct daemon *daemon, struct request *request);

/* Returns when strangers_check() is due (CLOCK_MONOTONIC, ns), or NEVER. */
uint64_t strangers_deadline(const struct daemon *daemon);

/* Checks the waiters. The refusals are given by the next requests_settle(). */
void strangers_check(struct daemon *daemon);

#endif
