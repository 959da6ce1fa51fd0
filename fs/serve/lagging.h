/* In a cluster, close(2) returns before it is committed. A request that would show the state before that close waits here for
 * the commit, so that a process sees its own changes. It does not wait long while etcd is away. */
#ifndef FS_LAGGING_H
#define FS_LAGGING_H

#include <stdbool.h>
#include <stddef.h>

struct daemon;
struct wire;

/* Keeps a request if it has to wait. Returns false if it is to be handled now. */
bool lagging_keep(struct daemon *daemon, const struct wire *wire, const void *data, size_t len);

/* Handles the requests whose wait is over. */
void lagging_handle(struct daemon *daemon);

/* Returns true if this host has closes that are not committed yet. */
bool lagging_closes(const struct daemon *daemon);

#endif
