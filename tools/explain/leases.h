/* The search for one's own lease, and its messages, which `lokt lock`, `lokt unlock` and `lokt renew` share. */
#ifndef TOOLS_LEASES_H
#define TOOLS_LEASES_H

#include "client/label.h"
#include "obstacle.h"

struct lease;
struct mount;

/* Returns mount_status() of the first of `names`. */
cJSON *leases_status(const struct mount *mount, const char *names);

/* Returns true if the holders of a lock are shared or have slots. */
bool status_is_pool(const cJSON *status);

/* Returns the text after "NAME is" for a lock that others hold: "held by ada (…): not yours". The string `deed` follows
 * that. If the caller's user has a lease there under another owner label, a hint follows too. The text is a string of
 * base/str.h. */
const char *foreign_text(const struct mount *mount, const cJSON *status, const char *deed);

/* Finds the spelling of the owner label under which the caller's lease on `names` is stored. A label can have two spellings
 * (see client/label.h), and the daemon compares labels byte by byte. If `label` has two spellings and the lease exists,
 * copies the lease's spelling to `out` and returns true. `out` may be `label`. */
bool lease_respell(
	char out[LABEL_ROOM], const struct mount *mount, const char *names, const char *label);

/* Opens the caller's lease on `names`, and sets `*err` to 0 or an errno. It tries the other spelling of the owner label if
 * need be. Returns false after a message if the mount could not tell whether the lease exists. */
bool lease_find(struct lease *lease, const struct mount *mount, const char *names,
	const char *label, int *err);

/* Warns if the caller has released or renewed a lease without an owner label that was taken on another host. `done` is
 * "released" or "renewed", for the message. */
void lease_host_warn(
	const struct mount *mount, const struct lease *lease, const char *label, const char *done);

#endif
