/* Keeps track of the mounts that the mosaic's workers use. There is either a single mount, or several that are hosts of
 * the same cluster. */
#ifndef MOSAIC_HOSTS_H
#define MOSAIC_HOSTS_H

#include <stdbool.h>
#include <stddef.h>

#include "client/mount/mount.h"

#define HOSTS_MAX 9
/* The size of a buffer for a host's name, a host's state or a cluster's id. */
#define HOST_WORD 80

struct host {
	struct mount mount;
	/* The host's name, made unique and free of characters that JSON escapes; "" outside a cluster. */
	char name[HOST_WORD];
};

struct hosts {
	/* The mounts that the workers use. Outside a cluster, only the first is used. */
	struct host all[HOSTS_MAX];
	size_t count;            /* the number of mounts in `all`, but 0 outside a cluster */
	char cluster[HOST_WORD]; /* the cluster's id; "" outside a cluster */
};

/* Reads the cluster's id and the host names from the first `count` mounts in `hosts`. Returns false after a message if a
 * mount is given twice, or if there are several that do not belong to one cluster. */
bool hosts_identify(struct hosts *hosts, size_t count);

/* Returns the host that is assigned to worker number `worker`. The assignment is round-robin. */
const struct host *hosts_deal(const struct hosts *hosts, size_t worker);

/* Returns true if `host` grants locks now. Sets `state` to cluster.state from the host's status.json, or to "away" if its
 * mount is dead, missing or no longer in this cluster. */
bool host_serves(const struct hosts *hosts, const struct host *host, char state[HOST_WORD]);

/* Replaces each quote, backslash and byte that is not visible ASCII in `name` with '_', so that JSON needs no escapes. */
void host_name_clean(char *name);

#endif
