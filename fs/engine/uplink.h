/* A host in a cluster. Connects fs/log/replicated/ to etcd, to the clocks and to the state directory. */
#ifndef FS_UPLINK_H
#define FS_UPLINK_H

#include "fs/log/replicated/cluster.h"
#include "fs/net/client.h"

struct host;

/* The mount options for a cluster. */
struct uplink_options {
	char *cluster; /* its name; NULL: this is a single host */
	char *host;    /* NULL: the name of the machine */
	struct client_options client;
	char *base; /* the directory in which loktfs was started, if a file was given by a relative path */
	uint64_t ttl_ms, quota;
	bool imposes; /* a limit was given, so this host's limits replace those of the cluster */
};

/* Joins the cluster with a host whose journal is open as a copy. A new mount waits for its session. A new server for an old
 * mount (`again`) waits only a short time for the state. Returns false after a message. */
bool uplink_open(struct host *host, const struct uplink_options *options,
	const struct settings *settings, struct membership *membership, bool again);
void uplink_close(struct host *host);

/* Returns true if this program could serve a mount with these options, else false after a message. */
bool uplink_try(const struct uplink_options *options);

/* Proposes an event of the request in hand, see host::call. The answer never comes before this returns. */
void uplink_propose(struct host *host, struct proposal *proposal);

/* Returns a descriptor that is readable when uplink_receive() has work. */
int uplink_fd(const struct host *host);
void uplink_receive(struct host *host);

/* Does what is due and sends the next batch; and returns when that is next needed, on CLOCK_MONOTONIC. */
void uplink_run(struct host *host);
uint64_t uplink_deadline(const struct host *host);

/* Waits a short time for the last commits after cluster_leave(). Answers all requests that are left. */
void uplink_stop(struct host *host);

/* Writes the member "cluster" of status.json. */
void uplink_view(const struct host *host, struct text *text);

#endif
