/* Defines the open(2) flags by which `lokt guard` promises to report its job's exit code or signal. If the hold ends
 * without that report, the job counts as failed. Flags cost no extra request, and leave the lock's path unchanged. A
 * file that uses them must include <fcntl.h>. */
#ifndef CORE_GUARD_FLAGS_H
#define CORE_GUARD_FLAGS_H

/* `lokt guard` opens a lock with both of these open(2) flags, to promise that it will report how its job ends. No other
 * program passes both. They do not affect the descriptor. Note that GUARD_FLAGS | O_NONBLOCK
 * contains IDLE_FLAGS of idle.h. */
#define GUARD_FLAGS (O_DSYNC | O_ASYNC)

#endif
