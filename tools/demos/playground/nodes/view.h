/* Computes the state of the playground's cluster from what each node reports about itself. */
#ifndef PLAYGROUND_NODES_VIEW_H
#define PLAYGROUND_NODES_VIEW_H

#include <cjson/cJSON.h>

#include "board.h"

/* The state of one playground node. If the node is down, `member` and `mount` keep the numbers that it last reported. */
struct node_view {
	enum node_state state;
	struct member_report member;
	struct mount_report mount;
	bool up;      /* true if the node's etcd member answers */
	bool follows; /* true if the node is etcd's leader, or is connected to the leader */
	/* True if the node is running, `follows` is true, and its mount grants locks. */
	bool serves;
	bool differs; /* true if the node's audit log contradicts that of another node */
};

struct view {
	struct node_view nodes[NODES];
	int leader; /* the id of the node that is etcd's leader; -1 if no leader has a majority */
	uint64_t term, commit_index;
};

/* Returns the current state of the playground's cluster, without waiting for any node. */
struct view view_take(void);

/* Returns the cluster's status as JSON, for an HTTP reply from node `own`. The caller deletes the JSON. */
cJSON *view_status(int own);

/* Returns the health of node `own` as JSON for the HTTP API. The caller deletes the JSON. */
cJSON *view_health(int own);

#endif
