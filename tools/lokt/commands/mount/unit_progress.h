/* Lets `lokt mount` leave a systemd unit as it found it. A unit may have been waiting for its disk or for etcd since the boot.
 * If a failed `lokt mount` stopped that unit, nothing would start it again. */
#ifndef TOOLS_UNIT_PROGRESS_H
#define TOOLS_UNIT_PROGRESS_H

#include <stdbool.h>
#include <sys/types.h>

/* Returns true if systemd is trying to start `unit`: its start is queued, is running, or has failed and will be repeated.
 * `user` selects the user's systemd. Returns false, silently, if systemctl fails. */
bool unit_is_starting(bool user, const char *unit);

/* Has systemd read the restored files of `unit` and start it afresh, which ends an attempt that still has the rejected options.
 * It does not wait for that start. Call it between ctrl_c_defer() and ctrl_c_resume(). */
void unit_start_over(bool user, const char *unit);

/* SIGKILL leaves this process no chance to undo its change. So this forks a rescuer, which waits for this process to end, gives
 * the file `path` its `earlier` text as unit_file_restore() does, and calls unit_start_over(). Returns the rescuer's pid, or -1. */
pid_t unit_rescuer_fork(bool user, const char *unit, char *path, const char *earlier);

/* Kills the process that unit_rescuer_fork() started, so that it restores nothing. Does nothing if `rescuer` is -1. */
void unit_rescuer_dismiss(pid_t rescuer);

#endif
