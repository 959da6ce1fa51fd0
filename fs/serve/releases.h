/* The last closes of files. No process waits for their replies, so those follow the batch's answers.
 *
 * The close of a hold without waiters takes effect just before the next request, or at the end of the batch. If that request is an open by the
 * holder, the holder has not crashed, and the server need not ask the kernel about it. */
#ifndef FS_RELEASES_H
#define FS_RELEASES_H

#include <stdbool.h>
#include <stdint.h>

struct daemon;
struct fuse_req;
struct handle;

/* Takes the last close of an open file. `handle` is NULL if it is unknown. */
void release_add(struct daemon *daemon, struct fuse_req *req, struct handle *handle);

/* Returns true if a close was put off, and no process waits for the rest of the batch. */
bool release_can_wait(const struct daemon *daemon);

/* Makes a close take effect that was put off. `opener` is a thread that has sent an open since, or 0. */
void release_apply(struct daemon *daemon, int32_t opener);

/* Replies to the closes. They must be in the log, since the kernel does not resend one that was answered. In a cluster the next
 * server ends a hold that nobody has, so only a close with an outcome waits for its commit. Call it in each turn. */
void releases_reply(struct daemon *daemon);

#endif
