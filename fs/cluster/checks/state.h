/* Declares the private state of checks/, which detects that this host's history differs from etcd's or another host's. */
#ifndef FS_CLUSTER_CHECKS_STATE_H
#define FS_CLUSTER_CHECKS_STATE_H

#include "fs/cluster/checks/checks.h"
#include "fs/cluster/session/session.h"

/* Number of recent batches for which this host keeps its hashes, to compare them with those of other hosts. */
#define CHAINS 1024

/* This host's state after batch number `count`, kept to check other hosts' reports. `history` is the hash of all
 * batches so far. `seq` and `h` are the number and the hash of the last audit line. */
struct chain_note {
	uint64_t count, history, seq, h;
};

struct checks {
	/* This host's hashes after each recent batch, indexed by the batch number modulo CHAINS. */
	struct chain_note chains[CHAINS];
	bool differs; /* true if another live host's audit log differs from this host's */
	/* When this host stopped granting locks because the hosts' audit logs differ. */
	uint64_t disputed_ns;
	/* The sessions that have sent a batch which does not fit this host's copy of the cluster's log. */
	ARRAY(struct session_id) suspects;
};

#endif
