/* How to bring back a mount that is dead or missing. A mount with another state directory would grant every held lock
 * again, so the advice is to start it the way it is set up: by its systemd unit, or by its line in /etc/fstab. */
#ifndef TOOLS_REMOUNT_H
#define TOOLS_REMOUNT_H

#include <stdbool.h>

#include "base/spelling.h"

#define REMOUNT_TEXT (2 * WORD_QUOTED) /* room for any advice */

/* Writes what to do, such as "restart it with: systemctl restart loktfs@mnt-lokt". `path` is the mount point or a path in
 * it; with NULL, any mount that is set up will do. `dead`: the mount is still there, without its daemon. No daemon is
 * asked. If neither a unit nor /etc/fstab has the mount, the command has a placeholder for its options. */
void remount_advise(char out[REMOUNT_TEXT], const char *path, bool dead);

/* Returns the words with which this user runs loktfs for the mount at `point`, such as "sudo loktfs" for another user's
 * mount, or "/usr/sbin/loktfs" if it is not on the PATH. */
const char *remount_program(const char *point);

#endif
