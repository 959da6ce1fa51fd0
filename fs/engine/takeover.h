/* Handles another log in the place of this server's. That happens if a file system is mounted over the state directory
 * after the start or unmounted from it, or if another directory is moved there. */
#ifndef FS_TAKEOVER_H
#define FS_TAKEOVER_H

#include "host.h"

/* Continues in the log that is now in the state directory, if this mount has written it earlier. Call it when
 * disk_mend() has returned EEXIST. The log of another mount is refused with a message, because the engine knows neither
 * its leases nor its tokens.
 *
 * Returns 0, or an errno: EEXIST if the other log cannot be used. */
int log_take_over(struct host *host);

#endif
