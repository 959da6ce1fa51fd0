/* The commands of ioctl(2) that the mount knows. Their users include <sys/ioctl.h>. */
#ifndef CORE_IOCTLS_H
#define CORE_IOCTLS_H

/* Renews without a write, for a read-only view of the mount. Its argument is the text that would be written, with a NUL. */
#define RENEWAL_SIZE 320
#define RENEWAL_IOCTL _IOW('L', 0xe1, char[RENEWAL_SIZE])

/* Succeeds only on a mount that is no cluster's, since version 0.3.0. It takes one request, and the status takes seven. */
#define SINGLE_IOCTL _IO('L', 0xe2)

/* Succeeds only on a single host whose daemon awaits the outcomes of orphans after a start, as those after 0.4.0 do. The
 * reporter of an outcome then need not keep the descriptor. */
#define AWAITS_IOCTL _IO('L', 0xe3)

/* On the file renew, after version 0.4.0. Its argument is "NAME@token=N" with a NUL. It fails with ESTALE if that hold has
 * ended. Otherwise a cluster's host returns the milliseconds until it gives up its session, and a single host fails with ENOTTY.
 * It changes nothing, and never waits for a load. */
#define TERM_IOCTL _IOW('L', 0xe4, char[RENEWAL_SIZE])

#endif
