/* Runs a host of a cluster: connects the code in fs/cluster/ to etcd, to the clocks and to the state directory. */
#ifndef FS_UPLINK_H
#define FS_UPLINK_H

#include "fs/cluster/cluster.h"
#include "fs/net/client.h"

/* The mount options for a cluster. */
struct uplink_options {
	char *cluster; /* its name; NULL: this is a single host */
	char *host;    /* NULL: the name of the machine */
	struct client_options client;
	char *base; /* the directory in which loktfs was started, if a file was given by a relative path */
	uint64_t ttl_ms, quota;
	bool keeps_history; /* compact=no */
	bool ephemeral;     /* its files in run/ end with it */
	bool background;    /* bg: a host that has joined before mounts without a session */
	bool imposes; /* a limit was given, so this host's limits replace those of the cluster */
};

/* Returns true if this program could serve a mount with these options, else false after a message. */
bool uplink_try(const struct uplink_options *options);

#endif
