/* Connects to etcd beside the running server, to learn whether a new server could. It writes nothing to etcd. */
#ifndef FS_TRIAL_CONNECT_H
#define FS_TRIAL_CONNECT_H

#include "uplink.h"

enum connect_result {
	CONNECT_WORKS,  /* a member has shown the cluster's keys */
	CONNECT_SILENT, /* DNS or a member has not answered yet */
	CONNECT_FAILS,  /* a member has refused this host, or none accepts a connection */
};

/* Tries all members for up to `ms` milliseconds. Unless that works, `why` says what has failed and what to do. */
enum connect_result trial_connect(
	const struct uplink_options *options, uint64_t ms, char why[CLIENT_WHY]);

#endif
