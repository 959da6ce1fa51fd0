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

/* Appends " on HOST" for such an item, or nothing on a single host. */
void host_append(char *out, size_t room, const cJSON *item);

/* Returns true if the pid of an item in the status means nothing on this machine. */
bool host_is_remote(const cJSON *item);

/* Returns true if the host of such an item has another name than this one. */
bool host_is_other(const struct mount *mount, const cJSON *item);

/* Returns true if this host has that name. */
bool cluster_is_own_name(const cJSON *cluster, const char *name);

/* Returns the object "cluster" of status.json, which the caller deletes. Returns NULL if there is none. */
cJSON *cluster_read(const struct mount *mount);

/* Finds out whether the mount is a cluster's. Returns 0 or an errno. */
int cluster_detect(const struct mount *mount, bool *cluster);

/* Returns the host with this session number, or NULL. */
const cJSON *cluster_host(const cJSON *cluster, int64_t id);

/* Returns the time until the session of a host ends, if the host stays silent. */
int64_t host_left_ms(const cJSON *host);

/* Returns the silent host whose session ends last, or NULL. Sets `*count` to the number of silent hosts. */
const cJSON *cluster_silent(const cJSON *cluster, int *count);

/* Returns true if a host with this name has a session. */
bool cluster_has_name(const cJSON *cluster, const char *name);

/* Returns true if the host of a holder or a file has no session, nor has another host with its name. */
bool host_has_left(const struct mount *mount, const cJSON *item);

/* Returns true if this host has not read the state from etcd, also if it has ended before that. */
bool cluster_is_unread(const cJSON *cluster);

/* Writes why this host does not serve, and how old its state is. Returns false if it serves, or `cluster` is NULL. */
bool cluster_trouble(char out[CLUSTER_TEXT], const cJSON *cluster);

/* Prints that on standard error, or else one line about the hosts that are silent. */
void cluster_warn(const cJSON *cluster);

/* Does the same for the cluster of a mount. */
void cluster_warn_mount(const struct mount *mount);

/* Waits up to TIMED_CALL_MS until this host has committed its earlier releases, and has all that other hosts have committed.
 * It commits nothing itself, unless the daemon is old. Returns 0 or an errno. */
int cluster_catch_up(const struct mount *mount, const char *names);

/* Reports that the state of `names` is unknown, because this host could not catch up. */
void cluster_doubt_say(const struct mount *mount, const char *names, int err);

/* Whether the status of a mount is current. */
enum currency {
	CURRENT_ALONE,     /* a single host always is */
	CURRENT_CONFIRMED, /* it now shows all that any host did before the call */
	CURRENT_UNKNOWN,   /* the caller must exit with CODE_ERROR; the cause has been printed */
};

/* Call this before the status of `names` decides a verdict or an exit code. A host that is cut off still shows its last
 * state, and calls itself serving for some seconds. So this calls cluster_catch_up(). A host without a
 * session fails at once. */
enum currency cluster_confirm(const struct mount *mount, const char *names);

#endif
