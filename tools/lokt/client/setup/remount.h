/* Advises how to restart a mount that is dead or missing. The advice follows the mount's configuration: its systemd unit,
 * its line in /etc/fstab, or `lokt mount`. Any other way might use a different state directory, and the new mount would then
 * grant locks that are still held. */
#ifndef TOOLS_REMOUNT_H
#define TOOLS_REMOUNT_H

#include <stdbool.h>

#include "base/spelling.h"

#define REMOUNT_TEXT (3 * WORD_QUOTED) /* the buffer size for advice on how to start a mount */

/* Writes advice on how to start a mount, such as "restart it with: systemctl restart loktfs@mnt-lokt". `path` is the
 * mount point or a path below it, or NULL for this user's default mount. Pass true for `dead` if it is still mounted but
 * its daemon is gone. No request goes to a daemon. */
void remount_advise(char out[REMOUNT_TEXT], const char *path, bool dead);

/* Returns what this user must type to run the program `name`, which is lokt or loktfs. That is its full path if it is not
 * on the PATH. With `as_root`, "sudo" comes first unless the user is root. The result lasts until the next call. */
const char *remount_words(const char *name, bool as_root);

/* Writes the word by which sudo finds the program `name` on any distribution. */
void remount_sudo_word(char word[WORD_QUOTED], const char *name);

/* Returns what this user must type to run loktfs for the mount at `point`, such as "sudo loktfs". The result lasts until
 * the next call of this function or remount_words(). */
const char *remount_program(const char *point);

/* Returns true if this user needs root to start a mount at the absolute `path`. That is so if another user's lokt mount
 * is there, or if this user may not write to or create that folder. */
bool remount_needs_root(const char *path);

#endif
