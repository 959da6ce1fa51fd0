/* How a client asks for a lock as with the option `idle`, but opens the plain spec. The path of a descriptor shows its spec,
 * and fuser(1) and `test -ef` compare that path's file. Users include <fcntl.h>. */
#ifndef CORE_IDLE_H
#define CORE_IDLE_H

/* These flags of open(2) together stand for the option. O_ASYNC has no effect of its own in an open. */
#define IDLE_FLAGS (O_NONBLOCK | O_ASYNC)

/* A daemon before version 0.5.0 sees only O_NONBLOCK, and would log a denial. A later one adds this to the access time of
 * its views, which is otherwise in whole milliseconds. Each command looks status.json up, so it needs no further request. */
#define IDLE_MARK_NS 1

#endif
