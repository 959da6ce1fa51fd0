/* A lease that was granted to a user whom a declaration bars is withdrawn. This file delays the error reply until the
 * cluster has committed the withdrawal. After an earlier reply, the user could still reenter the lease on another host, and
 * would then lose it without notice. */
#ifndef FS_LATE_REFUSAL_H
#define FS_LATE_REFUSAL_H

#include "fs/files/common/daemon.h"
#include "fs/files/common/request.h"

/* Fails `request` with ERR_DECLARED once the lease `claim` has ended, or after CLUSTER_PATIENCE_MS. Returns false if the
 * caller must fail the request now: on a single host, if that lease has ended already, or if there is no memory. */
bool refusal_delay(struct daemon *daemon, struct request *request, uint64_t claim);

#endif
