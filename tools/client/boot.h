/* Whether a mount can be expected at boot. `path` is the mount point or a path in it; NULL stands for any mount. */
#ifndef TOOLS_BOOT_H
#define TOOLS_BOOT_H

#include <stdbool.h>

#include <cjson/cJSON.h>

#include "remount.h"

/* The warning for a mount that nothing starts at boot; see boot_is_forgotten(). */
#define BOOT_FORGOTTEN "the mount does not come back after a reboot, so its watched jobs then stop"

/* Returns true if root has set up a mount, or this user has a unit for one. It only reads files. */
bool boot_is_configured(void);

/* Returns true if systemd has yet to start the mount's unit for the first time in this boot. It runs systemctl if there
 * is such a unit. */
bool boot_is_pending(const char *path);

/* Returns true if `lokt mount` manages the mount at `point`, and nothing starts that mount at boot. It then writes the
 * remedy to `advice`. `status` is the mount's status or summary. Returns false for another user's private mount, and inside
 * a job's container. */
bool boot_is_forgotten(char advice[REMOUNT_TEXT], const char *point, const cJSON *status);

/* Prints a warning and its remedy if the mount at `point` would not come back after a reboot; see boot_is_forgotten(). Call
 * it only for a mount with watched jobs, and only if hints are wanted. */
void boot_hint(const char *point, const cJSON *status);

/* Writes the advice to mount at `point` from the crontab, for a machine without systemd. */
void boot_cron_advise(char advice[REMOUNT_TEXT], const char *point);

#endif
