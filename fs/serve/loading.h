/* Delays the requests that arrive before a host of a cluster has read the state from etcd. The engine is still empty,
 * so they would find no file and no lease.
 *
 * After a restart of the server, requests about run/ and files/ wait for the state, as they would wait for a disk. So do
 * reads of an open lease. They fail with EIO only if etcd seems to be down. Other requests that need the state wait for
 * CLUSTER_PATIENCE_MS at most. A request for a lock needs no state, and waits for its commit as usual. */
#ifndef FS_LOADING_H
#define FS_LOADING_H

#include <stdbool.h>
#include <stddef.h>

struct daemon;
struct wire;

/* Puts aside or refuses a request that needs the cluster's state before that is loaded. Also handles a FUSE INTERRUPT
 * for a request that was put aside. Returns false if the caller must handle the request now. */
bool loading_keep(struct daemon *daemon, const struct wire *wire, const void *data, size_t len);

/* Once the cluster's state is loaded, handles the requests that loading_keep() has put aside, in order of arrival.
 * Until then it fails those that have timed out. Call it before backend::send, since a change from the previous server
 * must be proposed again before the host looks for its result. */
void loading_handle(struct daemon *daemon);

#endif
