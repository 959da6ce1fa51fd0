/* Computes the state of the playground's cluster from what each node reports about itself. */
#ifndef PLAYGROUND_NODES_VIEW_H
#define PLAYGROUND_NODES_VIEW_H

#include <cjson/cJSON.h>

#include "board.h"

/* A node that is down keeps the numbers of its last reports. */
struct node_view {
	enum node_state state;
	struct member_report member;
	struct mount_report mount;
	bool up;      /* its member of etcd answers */
	bool follows; /* it is the leader, or is connected to it */
	bool serves;  /* it follows, and its mount grants locks */
	bool differs; /* its audit log contradicts that of another node */
};

struct view {
	struct node_view nodes[NODES];
	int leader; /* -1 unless a majority follows one */
	uint64_t term, commit_index;
};

/* Returns the present view, without waiting for any node. */
struct view view_take(void);

/* Returns the cluster's status for the API of node `own`. The caller deletes it. */
cJSON *view_status(int own);

/* Returns the health of node `own` for the API. The caller deletes it. */
cJSON *view_health(int own);

#endif
