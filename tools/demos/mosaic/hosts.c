/* See hosts.h. */
#include "mosaic/hosts.h"

#include <stdio.h>
#include <string.h>

#include "base/output.h"
#include "client/cluster.h"
#include "client/view/view.h"

void host_name_clean(char *name)
{
	for (; *name; name++)
		if (*name < '!' || *name > '~' || *name == '"' || *name == '\\')
			*name = '_';
}

/* Reads the name of a host and the id of its cluster. Both are "" outside a cluster. */
static void host_identify(struct host *host, char id[HOST_WORD])
{
	struct cluster_view *cluster = cluster_read(&host->mount);

	snprintf(id, HOST_WORD, "%s", cluster ? cluster->id : "");
	strcpy(host->name, *id ? "host" : ""); /* a host that has not joined yet is not listed */
	view_each(one, cluster, hosts)
		if (one->self)
			snprintf(host->name, HOST_WORD, "%.64s", one->name);
	host_name_clean(host->name);
	view_free(cluster);
}

/* Identifies the host at `index`, which is not the first, and makes its name unique. Returns false after a message if
 * its mount is given twice, or is not in the first host's cluster. */
static bool host_add(struct hosts *hosts, size_t index)
{
	struct host *host = &hosts->all[index];
	char id[HOST_WORD];

	host_identify(host, id);
	for (const struct host *other = hosts->all; other < host; other++) {
		if (strcmp(other->mount.root, host->mount.root) == 0) {
			say("cannot paint: the mount %s is given twice; leave one out",
				host->mount.root);
			return false;
		}
		if (strcmp(other->name, host->name) == 0)
			text_append(host->name, HOST_WORD, "#%zu", index + 1);
	}
	if (*id && strcmp(id, hosts->cluster) == 0)
		return true;
	say("cannot paint: %s and %s do not share their locks; use mounts of one cluster",
		hosts->all[0].mount.root, host->mount.root);
	return false;
}

bool hosts_identify(struct hosts *hosts, size_t count)
{
	host_identify(&hosts->all[0], hosts->cluster);
	for (size_t i = 1; i < count; i++)
		if (!host_add(hosts, i))
			return false;
	hosts->count = *hosts->cluster ? count : 0;
	return true;
}

const struct host *hosts_deal(const struct hosts *hosts, size_t worker)
{
	if (hosts->count == 0)
		return &hosts->all[0];
	return &hosts->all[worker % hosts->count];
}

bool host_serves(const struct hosts *hosts, const struct host *host, char state[HOST_WORD])
{
	struct cluster_view *cluster = cluster_read(&host->mount);

	snprintf(state, HOST_WORD, "%s",
		cluster && strcmp(cluster->id, hosts->cluster) == 0 ? cluster->state : "away");
	view_free(cluster);
	return strcmp(state, "serving") == 0;
}
