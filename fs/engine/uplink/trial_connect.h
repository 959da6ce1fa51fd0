/* Connects to etcd beside the running server, to learn whether a new server could. It writes nothing to etcd. */
#ifndef FS_TRIAL_CONNECT_H
#define FS_TRIAL_CONNECT_H

#include "fs/net/client.h"
#include "fs/store/member.h"
#include "fs/engine/uplink_options.h"

enum connect_result {
	CONNECT_WORKS,  /* a member has shown this host's cluster */
	CONNECT_SILENT, /* DNS or a member has not answered yet */
	CONNECT_FAILS,  /* a member has refused this host, or none accepts a connection */
	CONNECT_ASTRAY, /* a member belongs to another etcd, or lacks this host's cluster */
};

/* Tries all members for up to `ms` milliseconds. `own` has the ids of this host's cluster and etcd, or 0 where one is not known.
 * Unless the connection works, `why` says what has failed and what to do. */
enum connect_result trial_connect(const struct uplink_options *options, const struct member *own,
	uint64_t ms, char why[CLIENT_WHY]);

#endif
