/* Holds on the caller's private mounts, after the system's mount has taken their place. Two mounts do not exclude each other,
 * so `lokt guard` and `lokt lock` read the status of the private ones before they ask the system's. */
#ifndef TOOLS_PRIVATE_H
#define TOOLS_PRIVATE_H

#include <limits.h>
#include <stdbool.h>

#define PRIVATE_TEXT (PATH_MAX + 1024)

struct mount;
struct request;

enum private_state {
	PRIVATE_FREE,
	/* A private mount is dead or hangs, and none of the names is in use on the other private mounts. */
	PRIVATE_UNREAD,
	PRIVATE_HELD,
};

/* Checks whether the request's names are in use on any private mount of the caller that is passed over for `system`. For
 * PRIVATE_HELD it writes a sentence that names the holder. A hold of an ancestor process does not count. With
 * `under_lease`, neither does the lease with the request's owner label. The first PRIVATE_UNREAD prints a warning. */
enum private_state private_look(char text[PRIVATE_TEXT], const struct mount *system,
	const struct request *request, bool under_lease);

#endif
