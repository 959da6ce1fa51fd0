/* Waits for new lines in the mount's file `audit` in a way that lets the machine suspend.
 *
 * The kernel cannot freeze a process that has a pending FUSE request, such as a blocking read. poll(2) on the file itself is
 * not safe either: it sends a new request when the suspend wakes the process, and the server may be frozen by then. So this
 * file uses epoll, which asks the server only after a notification (fact 39 in fs/FUSE.md).
 *
 * That is why `lokt audit --tail` and `lokt top` let the machine suspend. So do `lokt wait` and a `guard` that has its lock. */
#ifndef TOOLS_FOLLOW_H
#define TOOLS_FOLLOW_H

/* Returns an epoll descriptor to pass to poll(2) in place of the non-blocking `fd`. The new descriptor is readable while
 * `fd` is readable or has failed. The caller closes it. Returns -1 with errno set on failure. */
int follow_open(int fd);

#endif
