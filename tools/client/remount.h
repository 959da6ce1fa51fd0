/* Advises how to restart a mount that is dead or missing. The advice follows the mount's configuration: its systemd unit,
 * its line in /etc/fstab, or `lokt mount`. Any other way might use a different state directory, and the new mount would then
 * grant locks that are still held. */
#ifndef TOOLS_REMOUNT_H
#define TOOLS_REMOUNT_H

#include <stdbool.h>

#include "base/spelling.h"

#define REMOUNT_TEXT (3 * WORD_QUOTED) /* room for any advice */

/* Writes what to do, such as "restart it with: systemctl restart loktfs@mnt-lokt". `path` is the mount point or a path in
 * it; NULL stands for this user's default. `dead`: the mount is still there, without its daemon. No daemon is asked. */
void remount_advise(char out[REMOUNT_TEXT], const char *path, bool dead);

/* Returns the words with which this user runs lokt or loktfs, such as "sudo lokt", or "/usr/sbin/loktfs" if it is not on the
 * PATH. They last until the next call. */
const char *remount_words(const char *name, bool as_root);

/* Does the same for the loktfs of the mount at `point`. */
const char *remount_program(const char *point);

/* Returns true if another user has mounted at the absolute `path`, or this one may not write or create it. */
bool remount_needs_root(const char *path);

#endif
