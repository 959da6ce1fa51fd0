/* Waits for new lines in the mount's file `audit` without a pending FUSE request, so that the kernel's freezer, as in a
 * suspend, can stop the process.
 *
 * A blocking read is a pending request. poll(2) on the file itself sends a request when the freezer wakes the caller, and
 * the server may be frozen by then. An epoll set asks the server only after a notification (fact 39 in fs/FUSE.md). */
#ifndef TOOLS_FOLLOW_H
#define TOOLS_FOLLOW_H

/* Returns a descriptor to poll(2) in place of `fd`, which must be non-blocking. It is readable while `fd` is readable or has
 * failed. The caller closes it. Returns -1 with errno set on failure. */
int follow_open(int fd);

#endif
