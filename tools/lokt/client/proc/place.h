/* Finds the container, pod or systemd unit in which a holder or waiter runs. The lokt command reads this from the cgroup of
 * the process when it prints, so the daemon is not involved. */
#ifndef TOOLS_PLACE_H
#define TOOLS_PLACE_H

#include <stdbool.h>
#include <stdint.h>

#include "client/view/view.h"

#define PLACE_NAME 200 /* the buffer size for place::name; a longer name counts as unknown */
#define PLACE_TEXT 256 /* the buffer size for place_spell() */
#define PLACE_STOP 320 /* the buffer size for the command that stops a container or unit */

struct place {
	const char *kind; /* "container", "pod" or "unit" */
	/* The container's short id, the pod's NAMESPACE/NAME, or the systemd unit's name. */
	char name[PLACE_NAME];
	/* The command that stops the container or unit, quoted for a shell; "" if the right command is uncertain. */
	char stop[PLACE_STOP];
	/* The uid of the user whose systemd runs the container or unit; -1 if no user's systemd does. */
	int64_t user;
};

/* Finds the container, pod or systemd unit in which a holder or waiter runs. Returns false if the process is in none, shares
 * its cgroup with the caller, is on another host, has ended or is hidden. Also returns false for a granted lease, unless a
 * running `lokt guard --grace` has taken the lease. */
bool place_find(struct place *place, const struct party *item);

/* Returns true if the container, pod or unit `name` is worth printing. On a terminal it returns false for a systemd scope
 * that is not a container, such as a login session. */
bool place_is_shown(const char *name);

/* Writes where a holder or waiter runs, such as "pod team/backup-x7k2p". Writes "" if that is unknown, or if
 * place_is_shown() rejects it. Returns `out`. */
const char *place_spell(char out[PLACE_TEXT], const struct party *item);

/* Notes in a holder or waiter the container, pod or unit in which it runs, if place_find() finds one. The name lasts until
 * str_release(). */
void place_note(struct party *party);

#endif
