/* Defines the mount options for a cluster. A daemon that is built without the cluster parses them too. */
#ifndef FS_UPLINK_OPTIONS_H
#define FS_UPLINK_OPTIONS_H

#include <stdbool.h>
#include <stdint.h>

#include "fs/net/client_options.h"

/* The mount options for a cluster. */
struct uplink_options {
	char *cluster; /* the cluster's name; NULL on a single host */
	char *host;    /* this host's name; NULL to use the machine's name */
	struct client_options client;
	char *base; /* the directory in which loktfs was started, if a file was given by a relative path */
	uint64_t ttl_ms, quota;
	bool keeps_history; /* true with compact=no: this host never compacts etcd */
	/* True if this host's files in run/ are removed when the host is gone. */
	bool ephemeral;
	/* True with the option bg: a host that has joined before mounts without waiting for a session. */
	bool background;
	/* True if a mount option sets a limit, so that this host's limits replace the cluster's. */
	bool imposes;
};

#endif
