/* Delays requests while this host's engine may be behind the cluster's log.
 *
 * close(2) returns before it is committed. A request that would show the state before that close waits for the commit, so that
 * a process sees its own changes. It does not wait long while etcd is away.
 *
 * fsync(2), and a reply that would deny a lease or a freeze, also wait for all that other hosts have committed. If the host
 * cannot catch up, they are handled with call::behind and fail. F_GETLK waits in the same way while the host serves. It does not
 * fail, but reports what the host knows. */
#ifndef FS_LAGGING_H
#define FS_LAGGING_H

#include <stdbool.h>
#include <stddef.h>

struct daemon;
struct wire;

/* Puts a request aside if it must wait until this host has caught up with the cluster's log. Returns false if the
 * caller must handle the request now. */
bool lagging_keep(struct daemon *daemon, const struct wire *wire, const void *data, size_t len);

/* Handles the requests that lagging_keep() has put aside, once their wait for the cluster's log is over. */
void lagging_handle(struct daemon *daemon);

/* Returns true if this host has closes that are not committed yet. */
bool lagging_closes(const struct daemon *daemon);

#endif
