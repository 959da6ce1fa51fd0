/* Keeps track of the mounts that the mosaic's workers use. There is either a single mount, or several that are hosts of
 * the same cluster. */
#ifndef MOSAIC_HOSTS_H
#define MOSAIC_HOSTS_H

#include <stdbool.h>
#include <stddef.h>

#include "client/mount.h"

#define HOSTS_MAX 9
#define HOST_WORD 80 /* bytes for a name, a state or the id of a cluster */

struct host {
	struct mount mount;
	char name[HOST_WORD]; /* unique, and needs no escapes in JSON; "" outside a cluster */
};

struct hosts {
	struct host all[HOSTS_MAX]; /* outside a cluster, only the first is used */
	size_t count;               /* 0 outside a cluster */
	char cluster[HOST_WORD];    /* its id */
};

/* Reads the cluster and the names of the first `count` mounts. Returns false after a message if there are several and they
 * are not different hosts of one cluster. */
bool hosts_identify(struct hosts *hosts, size_t count);

/* Returns the host of the worker with this index. */
const struct host *hosts_deal(const struct hosts *hosts, size_t worker);

/* Returns true if the host grants locks now. `state` gets its cluster.state, or "away" if its mount is dead, missing or no
 * longer of this cluster. */
bool host_serves(const struct hosts *hosts, const struct host *host, char state[HOST_WORD]);

/* Replaces the characters that JSON would have to escape, and those that are not visible ASCII. */
void host_name_clean(char *name);

#endif
