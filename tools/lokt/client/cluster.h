/* Answers questions about a cluster's hosts from the status and the audit log, and checks that a status is current. All
 * functions are also safe to call without a cluster. */
#ifndef TOOLS_CLUSTER_H
#define TOOLS_CLUSTER_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "client/view/view.h"

struct mount;

#define CLUSTER_TEXT 512 /* the buffer size for cluster_trouble() */

/* Appends " on HOST" to `out`, with the host of a holder, waiter, freeze, file or event. Appends nothing on a single
 * host. */
void host_append(char *out, size_t room, const struct origin *by);

/* Returns true if `by`, such as the taker of a lease, comes from another host. It compares host names, so an item from
 * before this host's reboot still counts as this host's. */
bool host_is_other(const struct mount *mount, const struct origin *by);

/* Returns true if `name` is this host's name in the cluster. `cluster` may be NULL. */
bool cluster_is_own_name(const struct cluster_view *cluster, const char *name);

/* Returns the cluster in the mount's status, which the caller frees. Returns NULL if there is none. */
struct cluster_view *cluster_read(const struct mount *mount);

/* Sets `*cluster` to true if the mount is part of a cluster. Returns 0 or an errno. */
int cluster_detect(const struct mount *mount, bool *cluster);

/* Returns the host in `cluster` whose session has the number `id`, or NULL. */
const struct host_view *cluster_host(const struct cluster_view *cluster, int64_t id);

/* Returns the time until the session of a host ends, if the host stays silent. Returns 0 for NULL. */
int64_t host_left_ms(const struct host_view *host);

/* Among the hosts in the state "silent", returns the host whose session ends last, or NULL if no host is silent. Sets
 * `*count` to the number of silent hosts. */
const struct host_view *cluster_silent(const struct cluster_view *cluster, int *count);

/* Returns true if a host with this name has a session. */
bool cluster_has_name(const struct cluster_view *cluster, const char *name);

/* Returns true if the host of a holder or a file has left the cluster: no host with that name has a session. */
bool host_has_left(const struct mount *mount, const struct origin *by);

/* Returns true if this host's server has not loaded the cluster's state from etcd. The server is either still loading, or
 * has stopped before the load was complete. */
bool cluster_is_unread(const struct cluster_view *cluster);

/* Writes why this host is not serving, and the age of its copy of the cluster's state. Returns false if the host is serving,
 * or `cluster` is NULL. */
bool cluster_trouble(char out[CLUSTER_TEXT], const struct cluster_view *cluster);

/* Warns on standard error if this host is not serving, and says why. Otherwise it warns if other hosts are silent. */
void cluster_warn(const struct cluster_view *cluster);

/* Reads the mount's cluster status, and warns on standard error if this host does not serve or other hosts are silent. */
void cluster_warn_mount(const struct mount *mount);

/* Waits up to TIMED_CALL_MS until this host is in sync with etcd: its earlier releases are committed, and it has received
 * all commits of other hosts. `names` are the locks that the caller is about to read. Returns 0 or an errno. */
int cluster_catch_up(const struct mount *mount, const char *names);

/* Returns true if this host cannot sync with etcd. Unlike cluster_catch_up(), it leaves the time limit to the daemon, so a
 * busy host does not count as cut off. Returns false if the status of `names` cannot be opened. */
bool cluster_is_cut_off(const struct mount *mount, const char *names);

/* Waits until etcd has committed the end of the hold `token`, whose descriptor the caller has closed. If the status still
 * has that hold or cannot be read, it does what cluster_catch_up() does. Returns 0 or an errno. */
int cluster_await_release(const struct mount *mount, const char *names, uint64_t token);

/* Prints that the state of the locks `names` is unknown, because this host could not sync with etcd. `err` is the errno of
 * that failure. */
void cluster_doubt_say(const struct mount *mount, const char *names, int err);

/* The result of cluster_confirm(), which says whether the mount's status is up to date. */
enum currency {
	CURRENT_ALONE,     /* the mount is a single host, whose status is always current */
	CURRENT_CONFIRMED, /* the status has all changes that any host made before the call */
	/* The status may be stale; the cause has been printed, and the caller must exit with CODE_ERROR. */
	CURRENT_UNKNOWN,
};

/* Brings this host's status up to date with etcd, and returns whether that worked. Call it before the status of `names`
 * decides an answer or an exit code, because a host that is cut off still shows its last state as "serving" for some
 * seconds. Returns CURRENT_UNKNOWN at once if the host has no session. */
enum currency cluster_confirm(const struct mount *mount, const char *names);

#endif
