/* Continues in another log that has replaced this server's log. That happens if a file system is mounted over the state
 * directory after the start, or if another directory is moved there. The other log's leases and freezes are valid, its
 * tokens were granted, and the next server will read it. */
#ifndef FS_TAKEOVER_H
#define FS_TAKEOVER_H

#include "host.h"

/* Switches to another log that has replaced ours in the state directory. Call it when disk_mend() has returned EEXIST.
 * Recovers that log, and adds its leases, freezes and files to ours. Tokens that either log has granted are not granted
 * again.
 *
 * A lease in the other log is dropped, with a message, if its name is held here. It gets a new token if its token was
 * granted here too. If both logs have a file of the same name, ours stays.
 *
 * Returns 0, or an errno: EEXIST if the other log cannot be used. */
int log_take_over(struct host *host);

#endif
