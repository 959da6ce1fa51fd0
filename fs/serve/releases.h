/* Handles FUSE's RELEASE, the last close of a file. No process waits for the reply to a RELEASE, so those replies follow
 * the batch's other answers.
 *
 * At each close of a hold, the server must find out whether the holder has died. Asking the kernel is slow. So the close
 * of a hold without waiters is deferred until just before the next request, or until the end of the batch. If the next
 * request is an open by the holder, that proves that the holder is alive. */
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

/* Returns true if the close of a hold has been deferred and may stay so, because the current batch has no reply to send
 * yet. */
bool release_can_wait(const struct daemon *daemon);

/* Applies the deferred close of a hold, if there is one. `opener` is the id of a thread that has sent an open since that
 * close, or 0. */
void release_apply(struct daemon *daemon, int32_t opener);

/* Replies to the closes that release_add() has queued. Call it in each turn of the server's loop, after the closes are
 * logged, since the kernel does not resend an answered request. In a cluster, only a close that reports a job's outcome
 * waits for its commit. Any other close is safe to lose, since the next server ends a hold that no process has open. */
void releases_reply(struct daemon *daemon);

#endif
