/* Answers LEASE_IOCTL, which shows, renews or releases a lease through the file `renew`. See core/base/ioctls.h. */
#ifndef FS_LEASE_IOCTL_H
#define FS_LEASE_IOCTL_H

#include "fs/files/common/handle.h"

/* Shows, renews or releases the caller's lease, and replies to `req`. `renew` is the open file that received the ioctl.
 * `data` is the ioctl's argument, a struct lease_ioctl that may be unaligned. */
void lease_ioctl_answer(
	struct daemon *daemon, const struct handle *renew, fuse_req_t req, const void *data);

#endif
