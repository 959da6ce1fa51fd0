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
	PRIVATE_UNREAD, /* a private mount is dead or hangs, and no other has a name in use */
	PRIVATE_HELD,
};

/* Checks the request's names on each private mount that yields to `system`. For PRIVATE_HELD it writes the sentence that names
 * the holder. An ancestor's hold does not count, and with `under_lease` neither does the lease of the request's label.
 * The first PRIVATE_UNREAD comes with a warning. */
enum private_state private_look(char text[PRIVATE_TEXT], const struct mount *system,
	const struct request *request, bool under_lease);

#endif
