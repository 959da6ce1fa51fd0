/* Private state of checks/, which detects that this host's log differs from that of etcd or of other hosts. */
#ifndef FS_CLUSTER_CHECKS_STATE_H
#define FS_CLUSTER_CHECKS_STATE_H

#include "fs/cluster/checks/checks.h"
#include "fs/cluster/session/session.h"

#define CHAINS 1024 /* batches after which this host's chain is kept, to compare */

/* This host's machine after one batch, as in a report. */
struct chain_note {
	uint64_t count, history, seq, h;
};

struct checks {
	struct chain_note chains[CHAINS];  /* by count, modulo CHAINS */
	bool differs;                      /* see chains_differ() */
	uint64_t disputed_ns;              /* when this host stopped granting for that */
	ARRAY(struct session_id) suspects; /* each has sent a batch from another log */
};

#endif
