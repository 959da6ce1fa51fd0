/* The hosts of a cluster, as the status and the log name them. All of this is also safe to call on a single host. */
#ifndef TOOLS_CLUSTER_H
#define TOOLS_CLUSTER_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include <cjson/cJSON.h>

struct mount;

#define CLUSTER_TEXT 512 /* room for cluster_trouble() */

/* Returns the host of a holder, waiter, freeze, file or event. Returns NULL on a single host. */
const char *host_of(const cJSON *item);

/* Appends " on HOST" to `out`, with the host of a holder, waiter, freeze, file or event. Appends nothing on a single
 * host. */
void host_append(char *out, size_t room, const cJSON *item);

/* Returns true if the pid of an item in the status means nothing on this machine. */
bool host_is_remote(const cJSON *item);

/* Returns true if an item of the status, such as a lease, comes from a host whose name differs from this host's name. */
bool host_is_other(const struct mount *mount, const cJSON *item);

/* Returns true if `name` is this host's name in the cluster. `cluster` is the object "cluster" of status.json. */
bool cluster_is_own_name(const cJSON *cluster, const char *name);

/* Returns the object "cluster" of status.json, which the caller deletes. Returns NULL if there is none. */
cJSON *cluster_read(const struct mount *mount);

/* Finds out whether the mount is a cluster's. Returns 0 or an errno. */
int cluster_detect(const struct mount *mount, bool *cluster);

/* Returns the host with this session number, or NULL. */
const cJSON *cluster_host(const cJSON *cluster, int64_t id);

/* Returns the time until the session of a host ends, if the host stays silent. */
int64_t host_left_ms(const cJSON *host);

/* Among the hosts in the state "silent", returns the host whose session ends last, or NULL if no host is silent. Sets
 * `*count` to the number of silent hosts. */
const cJSON *cluster_silent(const cJSON *cluster, int *count);

/* Returns true if a host with this name has a session. */
bool cluster_has_name(const cJSON *cluster, const char *name);

/* Returns true if the host of a holder or a file has left the cluster: no host with that name has a session. */
bool host_has_left(const struct mount *mount, const cJSON *item);

/* Returns true if this host has never loaded the cluster's state from etcd: it is still loading, or it ended before it had
 * loaded. */
bool cluster_is_unread(const cJSON *cluster);

/* Writes why this host does not serve, and how old its state is. Returns false if it serves, or `cluster` is NULL. */
bool cluster_trouble(char out[CLUSTER_TEXT], const cJSON *cluster);

/* Warns on standard error if this host does not serve, and says why. If it serves, warns in one line of any silent hosts. */
void cluster_warn(const cJSON *cluster);

/* Reads the mount's cluster status, and warns on standard error if this host does not serve or other hosts are silent. */
void cluster_warn_mount(const struct mount *mount);

/* Synchronizes this host with etcd. Waits up to TIMED_CALL_MS until the host has committed its own earlier releases, and
 * has received all that other hosts have committed. The call itself commits nothing, unless the daemon is old. Returns 0 or
 * an errno. */
int cluster_catch_up(const struct mount *mount, const char *names);

/* Reports that the state of `names` is unknown, because this host could not catch up. */
void cluster_doubt_say(const struct mount *mount, const char *names, int err);

/* Whether the status of a mount is current. */
enum currency {
	CURRENT_ALONE,     /* the mount is a single host, whose status is always current */
	CURRENT_CONFIRMED, /* the status now shows all that any host did before cluster_confirm() */
	/* The status may be stale; the cause has been printed, and the caller must exit with CODE_ERROR. */
	CURRENT_UNKNOWN,
};

/* Makes sure that the mount's status is current, through cluster_catch_up(). Call it before the status of `names` decides a
 * verdict or an exit code: a host that is cut off still shows its last state, and reports "serving" for some seconds. A
 * host without a session gets CURRENT_UNKNOWN at once. */
enum currency cluster_confirm(const struct mount *mount, const char *names);

#endif
