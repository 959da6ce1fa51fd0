/* Freezing a lock through the mount, and lifting that. */
#ifndef TOOLS_FREEZE_H
#define TOOLS_FREEZE_H

#include <stdint.h>

#define REASON_MAX 127 /* bytes that the mount takes */

struct mount;

/* Freezes `name` for `ttl_ms`, or for the mount's default (DURATION_UNSET). If it is frozen already, this changes the
 * time. Returns 0 or an errno. */
int freeze_write(const struct mount *mount, const char *name, int64_t ttl_ms);

/* freeze_write() with a reason, or "". */
int reason_write(const struct mount *mount, const char *name, int64_t ttl_ms, const char *reason);

/* Lifts the freeze of `name`. Returns 0 or an errno; ENOENT: it is not frozen. */
int freeze_lift(const struct mount *mount, const char *name);

#endif
