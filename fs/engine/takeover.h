/* Continues in another log that has replaced this server's log. That happens if a file system is mounted over the state
 * directory after the start, or if another directory is moved there. The other log's leases and freezes are valid, its
 * tokens were granted, and the next server will read it. */
#ifndef FS_TAKEOVER_H
#define FS_TAKEOVER_H

#include "host.h"

/* Continues in the log that disk_mend() found (EEXIST). Recovers it as at a start, and adds its leases, freezes and files
 * to ours. Tokens that either log has granted are not granted again.
 *
 * A lease on a name that is held here by now is lost, with a message. A lease whose token was granted here too gets a new
 * token. If both have a file of the same name, ours stays.
 *
 * Returns 0, or an errno: EEXIST if the other log cannot be used. */
int log_take_over(struct host *host);

#endif
