/* Delays the requests that arrive before a host of a cluster has read the state from etcd. The engine is still empty,
 * so they would find no file and no lease.
 *
 * After a restart of the server, requests about run/ and files/ wait for the state, as they would wait for a disk. They
 * fail with EIO only if etcd seems to be down. Other requests that need the state wait for CLUSTER_PATIENCE_MS at most.
 * A request for a lock needs no state, and waits for its commit as usual. */
#ifndef FS_LOADING_H
#define FS_LOADING_H

#include <stdbool.h>
#include <stddef.h>

struct daemon;
struct wire;

/* Keeps or refuses a request that needs the missing state, and takes the interrupt of a kept one. Returns false if the request
 * is to be handled now. */
bool loading_keep(struct daemon *daemon, const struct wire *wire, const void *data, size_t len);

/* Handles the kept requests in order of arrival once their wait is over, and fails those that are due by daemon::loading_ns.
 * Call it before backend::send. A change of the previous server has to be proposed again before the host looks for its outcome. */
void loading_handle(struct daemon *daemon);

#endif
