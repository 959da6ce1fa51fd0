/* Defines open(2) flags that stand for the option `idle`, which fails an open without a log line if the lock is in use.
 * Unlike the option, the flags leave the lock's path unchanged, so fuser(1) and `test -ef` still recognize the
 * descriptor. A file that uses them must include <fcntl.h>. */
#ifndef CORE_IDLE_H
#define CORE_IDLE_H

/* An open(2) of a lock with both of these flags acts like the option `idle`: if the lock is in use, the open fails and
 * logs nothing. O_ASYNC has no other effect in an open. */
#define IDLE_FLAGS (O_NONBLOCK | O_ASYNC)

#endif
