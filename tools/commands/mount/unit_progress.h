/* Lets `lokt mount` leave a systemd unit as it found it. A unit may have been waiting for its disk or for etcd since the boot.
 * If a failed `lokt mount` stopped that unit, nothing would start it again. */
#ifndef TOOLS_UNIT_PROGRESS_H
#define TOOLS_UNIT_PROGRESS_H

#include <stdbool.h>

/* Returns true if systemd is trying to start `unit`: its start is queued, is running, or has failed and will be repeated.
 * `user` selects the user's systemd. Returns false, silently, if systemctl fails. */
bool unit_is_starting(bool user, const char *unit);

/* Has systemd read the restored files of `unit` and start it afresh, which ends an attempt that still has the rejected options.
 * It does not wait for that start. Call it between ctrl_c_defer() and ctrl_c_resume(). */
void unit_start_over(bool user, const char *unit);

#endif
