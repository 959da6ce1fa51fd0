/* Runs the courier, a process that outlives guard in order to send the job's outcome to the daemon. It is needed on a
 * single host, if the daemon hangs or is down when the job ends, or was restarted during the job.
 *
 * A restart of the daemon still loses the outcome of a job that nobody killed in three cases:
 * - The job ends while the daemon is down, and the new daemon cannot be reached within its first second. For example, the
 *   job may be in a container that still has the old mount.
 * - Background processes outlive the command, and the last of them ends while the daemon is down. If an early outcome
 *   was logged, that one counts.
 * - The job has already survived one restart, and within a second after its end, the new daemon's server crashes or is
 *   upgraded.
 *
 * If guard and the warden are both killed, nobody sends an outcome, so the daemon asks the kernel how guard died. The run has
 * no outcome if the daemon is down, if it cannot see guard's pid namespace, or if the renewer survives and releases the
 * lease. */
#ifndef TOOLS_COURIER_H
#define TOOLS_COURIER_H

#include "watchdog.h"

/* Closes the hold's descriptor after the job's outcome was sent, and asks the daemon whether the hold has ended. If that
 * is not confirmed, a restart of the daemon could still lose the outcome, so this sets watchdog::undelivered to have it
 * sent again. If the hold is of an earlier mount and no descriptor is left, this reports so, and the daemon ends the hold.
 * Returns false if another process may still have the hold. Call it only if watchdog::awaited is set. */
bool courier_close(struct watchdog *watchdog);

/* Tries to send the job's outcome to the daemon for 10 s, or for `grace_ms` if that is longer, and then exits. Call it in
 * a newly forked process. */
_Noreturn void courier_run(struct watchdog *watchdog, int64_t grace_ms);

#endif
