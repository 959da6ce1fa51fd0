/* Serves the HTTP requests that report the disk use of etcd, and that save snapshots of etcd's database. */
#ifndef PLAYGROUND_NODES_STORAGE_API_H
#define PLAYGROUND_NODES_STORAGE_API_H

#include "playground/web/http.h"

/* The folder of the snapshots, in the playground's directory. */
#define SNAPSHOTS "snapshots"

/* Returns {"id","wal_bytes","wal_files","db_bytes"}. The caller deletes it. */
cJSON *storage_of_node(int id);

/* Replies with the sizes of all nodes, and the snapshots from the oldest to the newest. */
void storage_stats(struct http_request *request);

/* Saves a snapshot of the leader's database, and removes all but the newest five. */
void storage_snapshot(struct http_request *request);

#endif
