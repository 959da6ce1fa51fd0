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

/* Returns the text after "NAME is" for a lock that others hold: "held by ada (…): not yours". It appends `deed`, and then a
 * hint if only the label differs. The text is a string of base/str.h. */
const char *foreign_text(const struct mount *mount, const cJSON *status, const char *deed);

/* The daemon compares labels byte by byte. If `label` has two spellings and the caller has a lease on `names` under one of
 * them, this copies that spelling to `out` and returns true. `out` may be `label`. */
bool lease_respell(
	char out[LABEL_ROOM], const struct mount *mount, const char *names, const char *label);

/* Opens the caller's lease, under the label's other spelling if need be, and sets `*err` to the result. Returns false after a
 * message if the mount could not decide. */
bool lease_find(struct lease *lease, const struct mount *mount, const char *names,
	const char *label, int *err);

/* Warns if a lease without a label was taken on another host. `done` is "released" or "renewed". */
void lease_host_warn(
	const struct mount *mount, const struct lease *lease, const char *label, const char *done);

#endif
