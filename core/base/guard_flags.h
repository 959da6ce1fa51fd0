/* How `lokt guard` marks a request as a run that will report its outcome. If such a hold ends without one, its job is in
 * trouble. The mark needs no further request and does not change the path. A file that uses it must include <fcntl.h>. */
#ifndef CORE_GUARD_FLAGS_H
#define CORE_GUARD_FLAGS_H

/* `lokt guard` opens a lock with both of these open(2) flags, to mark a run that will report its outcome. No other
 * program asks for both. Neither flag has an effect on a lock's descriptor, and a daemon before version 0.6.0 ignores
 * them. Together with O_NONBLOCK they include IDLE_FLAGS of idle.h. */
#define GUARD_FLAGS (O_DSYNC | O_ASYNC)

#endif
