/* The ioctl(2) that renews without a write, for a read-only view of the mount. Its users include <sys/ioctl.h>. */
#ifndef CORE_RENEWAL_H
#define CORE_RENEWAL_H

/* The bytes of its argument: the text that would be written, and at least one NUL. */
#define RENEWAL_SIZE 320

#define RENEWAL_IOCTL _IOW('L', 0xe1, char[RENEWAL_SIZE])

#endif
