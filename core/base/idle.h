/* Lets a client ask for the option `idle` with flags of open(2), so that the option need not be in the path. The path
 * matters because it shows as that of the descriptor, and fuser(1) and `test -ef` compare the file at that path. A file
 * that uses this header must include <fcntl.h>. */
#ifndef CORE_IDLE_H
#define CORE_IDLE_H

/* An open(2) of a lock with both of these flags acts as if its spec had the option `idle`. O_ASYNC has no effect of its
 * own in an open. */
#define IDLE_FLAGS (O_NONBLOCK | O_ASYNC)

/* The nanoseconds that a daemon adds to the access time of status.json and its other views, to show that it knows
 * IDLE_FLAGS. That time is otherwise in whole milliseconds. Each command looks status.json up anyway, so the check costs
 * no request. A daemon before version 0.5.0 sees only O_NONBLOCK in IDLE_FLAGS, and would log a denial. */
#define IDLE_MARK_NS 1

#endif
