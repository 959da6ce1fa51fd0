/* Finds out whether a mount is started at boot, and gives advice if it is not. In these functions, `path` is the mount point
 * or a path below it, and NULL stands for any mount. */
#ifndef TOOLS_BOOT_H
#define TOOLS_BOOT_H

#include <stdbool.h>

#include "client/view/view.h"
#include "remount.h"

/* The warning for a mount that nothing starts at boot; see boot_is_forgotten(). */
#define BOOT_FORGOTTEN "the mount does not come back after a reboot, so its watched jobs then stop"

/* Returns true if root has configured a mount (by systemd, /etc/fstab or `lokt mount`), or this user has a systemd unit for
 * a mount. It only reads files. */
bool boot_is_configured(void);

/* Returns true if the mount at `path` has a systemd unit whose first start since the boot is still to come. It runs
 * systemctl only if there is such a unit. */
bool boot_is_pending(const char *path);

/* Returns true if `lokt mount` manages the mount at `point`, but nothing starts that mount at boot. In that case it writes
 * the remedy to `advice`. `status` is the mount's status, in full or as a summary. Returns false for another user's private
 * mount, and inside a job's container. */
bool boot_is_forgotten(
	char advice[REMOUNT_TEXT], const char *point, const struct mount_view *status);

/* Prints a warning and its remedy if the mount at `point` would not come back after a reboot. Call it only if the mount
 * has watched jobs, and hints_are_wanted() is true. */
void boot_hint(const char *point, const struct mount_view *status);

/* Prints a warning if nothing is known to start the mount at `point` at boot. Unlike boot_hint(), it also covers a mount that
 * `lokt mount` does not manage. */
void boot_warn(const char *point, const struct mount_view *status);

/* Writes advice for a machine without systemd: the crontab line that starts the mount at `point` after a reboot. */
void boot_cron_advise(char advice[REMOUNT_TEXT], const char *point);

#endif
