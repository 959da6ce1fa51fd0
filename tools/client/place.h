/* Where a holder or a waiter runs: its container, its pod, or else its systemd unit. The command reads that from the cgroup of
 * the process when it prints it, so the daemon and its grants have no part in it. */
#ifndef TOOLS_PLACE_H
#define TOOLS_PLACE_H

#include <stdbool.h>
#include <stdint.h>

#include <cjson/cJSON.h>

#define PLACE_NAME 200 /* the buffer size for place::name; a longer name counts as unknown */
#define PLACE_TEXT 256 /* room for place_spell() */
#define PLACE_STOP 320 /* the buffer size for the command that stops a container or unit */

struct place {
	const char *kind; /* "container", "pod" or "unit" */
	char name
		[PLACE_NAME]; /* 12 digits of a container's id, NAMESPACE/NAME of a pod, or the unit's name */
	/* The command that stops the container or unit, quoted for a shell; "" if the right command is uncertain. */
	char stop[PLACE_STOP];
	/* The uid of the user whose systemd runs the container or unit; -1 if no user's systemd does. */
	int64_t user;
};

/* Finds the container, pod or systemd unit in which a holder or waiter runs. Returns false if the process is in none,
 * shares its cgroup with the caller, is on another host, has ended or is hidden. A lease has a process only while a guard
 * --grace keeps it. */
bool place_find(struct place *place, const cJSON *item);

/* Returns true if output should show the container, pod or unit with this name. On a terminal, systemd scopes that are no
 * container are left out, such as the scope of a login. */
bool place_is_shown(const char *name);

/* Writes where a holder or waiter runs, such as "pod team/backup-x7k2p". Writes "" if that is unknown or not to be shown.
 * Returns `out`. */
const char *place_spell(char out[PLACE_TEXT], const cJSON *item);

/* Adds the object "runs_in" to a holder or waiter, with the container, pod or unit in which it runs, if place_find() finds
 * one. */
void place_note(cJSON *item);

#endif
