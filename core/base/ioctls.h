/* The commands of ioctl(2) that the mount knows. A file that uses them must include <sys/ioctl.h>. */
#ifndef CORE_IOCTLS_H
#define CORE_IOCTLS_H

/* RENEWAL_IOCTL renews a hold without a write, for a read-only view of the mount. Its argument is the text that would be
 * written, with a NUL, in a buffer of RENEWAL_SIZE bytes. */
#define RENEWAL_SIZE 320
#define RENEWAL_IOCTL _IOW('L', 0xe1, char[RENEWAL_SIZE])

/* Asks whether a mount is a single host. It succeeds only outside a cluster, and since version 0.3.0. The ioctl takes one
 * FUSE request, while reading the status takes seven. */
#define SINGLE_IOCTL _IO('L', 0xe2)

/* Asks whether a newly started daemon waits for the outcomes of orphans, which are holds from a mount that is gone. It
 * succeeds only on a single host after version 0.4.0. The process that reports an outcome then need not keep the hold's
 * descriptor. */
#define AWAITS_IOCTL _IO('L', 0xe3)

/* Asks how long a hold is still safe. It works on the file `renew`, after version 0.4.0. The argument is "NAME@token=N"
 * with a NUL. The ioctl fails with ESTALE if that hold has ended. Otherwise a cluster's host returns the milliseconds
 * until it gives up its session, and a single host fails with ENOTTY. The ioctl changes nothing, and never waits for the
 * cluster's state to be loaded. */
#define TERM_IOCTL _IOW('L', 0xe4, char[RENEWAL_SIZE])

#endif
