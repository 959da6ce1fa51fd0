/* Answers LEASE_IOCTL, which shows, renews or releases a lease through the file `renew`. See core/base/ioctls.h. */
#ifndef FS_LEASE_IOCTL_H
#define FS_LEASE_IOCTL_H

#include "fs/files/common/handle.h"

/* Shows, renews or releases the caller's lease, and replies to `req`. `renew` is the open file that received the ioctl.
 * `data` is the ioctl's argument, a struct lease_ioctl that may be unaligned. */
void lease_ioctl_answer(
	struct daemon *daemon, const struct handle *renew, fuse_req_t req, const void *data);

/* Returns the claim of the lease on `name` if the name can have no other holder beside it, or else 0. */
uint64_t lease_sole(const struct engine *engine, const char *name);

/* Returns true if one of `names` has such a lease, while the sender has that name open in locks/. The sender's hold must then be
 * lost, so a renewal by name would reach the next holder. Returns false if the sender's descriptors cannot be seen. */
bool lease_follows_loss(const struct daemon *daemon, fuse_req_t req, const char *names);

#endif
