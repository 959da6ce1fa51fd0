/* Handles FUSE's RELEASE, the last close of a file. No process waits for the reply to a RELEASE, so those replies follow
 * the batch's other answers.
 *
 * The close of a hold without waiters is deferred until just before the next request, or until the end of the batch. If
 * the next request is an open by the holder, the holder has not crashed, and the server need not ask the kernel about the
 * holder. */
#ifndef FS_RELEASES_H
#define FS_RELEASES_H

#include <stdbool.h>
#include <stdint.h>

struct daemon;
struct fuse_req;
struct handle;

/* Handles the last close of an open file, and queues its reply for releases_reply(). The close of a hold without waiters
 * is deferred until release_apply(). `handle` is NULL if the file is unknown. */
void release_add(struct daemon *daemon, struct fuse_req *req, struct handle *handle);

/* Returns true if the close of a hold is deferred, and the current batch has no answer that a process waits for. */
bool release_can_wait(const struct daemon *daemon);

/* Applies the deferred close of a hold, if there is one. `opener` is the id of a thread that has sent an open since that
 * close, or 0. */
void release_apply(struct daemon *daemon, int32_t opener);

/* Replies to the closes that release_add() has queued. Call it in each turn of the loop. The closes must be in the log by
 * then, since the kernel does not resend a request that was answered. In a cluster only a close with an outcome waits for
 * its commit, because the next server ends a hold that no process has. */
void releases_reply(struct daemon *daemon);

#endif
