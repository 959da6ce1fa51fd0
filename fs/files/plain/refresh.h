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

/* Makes the kernel refresh the open files that other hosts have changed, and returns true once that is done. A grant is
 * answered only then. cluster_ops::refreshed describes the arguments. */
bool refresh_is_done(void *context, uint64_t edits, uint64_t *turn);

/* Replies to a LOOKUP in the mount's root if it comes from the helper process that refreshes stale files. Returns
 * false, without a reply, for any other LOOKUP. */
bool refresh_lookup(struct daemon *daemon, fuse_req_t req, const char *name);

/* Returns a descriptor to poll while a stale file is being refreshed, or else -1. When it is readable, call
 * refresh_continue(). */
int refresh_fd(const struct daemon *daemon);
void refresh_continue(struct daemon *daemon);

/* Returns when the refresh of a stale file times out (CLOCK_MONOTONIC), or NEVER. Call refresh_expire() then, so that a
 * stuck refresh does not delay all of this host's grants. */
uint64_t refresh_deadline(const struct daemon *daemon);
void refresh_expire(struct daemon *daemon);

#endif
