/* Finishes a batch of FUSE requests: logs their events and sends the replies. */
#ifndef FS_SETTLE_H
#define FS_SETTLE_H

struct daemon;

/* Ends a batch of FUSE requests: logs their events or sends them to etcd, and replies. Then does the work that had to
 * wait for that, such as waking the log's readers. */
void requests_settle(struct daemon *daemon);

#endif
