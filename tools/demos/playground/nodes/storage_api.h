/* Serves the HTTP requests that report the disk use of etcd, and that save snapshots of etcd's database. */
#ifndef PLAYGROUND_NODES_STORAGE_API_H
#define PLAYGROUND_NODES_STORAGE_API_H

#include "playground/web/http.h"

/* The folder for snapshots of etcd's database, in the playground's directory. */
#define SNAPSHOTS "snapshots"

/* Returns the disk use of a node's etcd member as {"id","wal_bytes","wal_files","db_bytes"}. The caller deletes the
 * JSON. */
cJSON *storage_of_node(int id);

/* Replies with the disk use of each node's etcd member, and with the list of saved snapshots, oldest first. */
void storage_stats(struct http_request *request);

/* Handles the request to save a snapshot of the etcd leader's database. Only the newest five snapshots are kept. */
void storage_snapshot(struct http_request *request);

#endif
