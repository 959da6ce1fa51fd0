/* Before a grant in a cluster, makes the kernel refresh each open file that another host has changed. The kernel must
 * learn the file's size and drop its cached pages, since it uses both without asking the server. It does so for
 * sendfile(2), splice(2), mappings, RWF_APPEND and the offset after an append.
 *
 * No FUSE notification can make a file shorter, and a notification that drops pages waits for reads that only the server
 * can answer. So the prober (fs/system/prober.h) looks up a name that only it can see, and the server replies with the
 * stale file. That reply has a modification time that is a few nanoseconds off. The changed time makes the kernel drop
 * the pages, and shows the prober that the kernel has accepted the reply. */
#ifndef FS_REFRESH_H
#define FS_REFRESH_H

#include "plain.h"

/* host::refreshed, see cluster_ops::refreshed. */
bool refresh_is_done(void *context, uint64_t edits, uint64_t *turn);

/* Replies to a LOOKUP in the root if it is the prober's. Returns false for any other. */
bool refresh_lookup(struct daemon *daemon, fuse_req_t req, const char *name);

/* Returns the descriptor that is readable when refresh_continue() has a result to take, or -1. */
int refresh_fd(const struct daemon *daemon);
void refresh_continue(struct daemon *daemon);

/* Returns when refresh_expire() is due (CLOCK_MONOTONIC), or NEVER. A prober that is stopped, or hangs on its way to the
 * mount, must not keep all grants of the host back. */
uint64_t refresh_deadline(const struct daemon *daemon);
void refresh_expire(struct daemon *daemon);

#endif
