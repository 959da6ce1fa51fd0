/* Where a holder or a waiter runs: its container, its pod, or else its systemd unit. The command reads that from the cgroup of
 * the process when it prints it, so the daemon and its grants have no part in it. */
#ifndef TOOLS_PLACE_H
#define TOOLS_PLACE_H

#include <stdbool.h>
#include <stdint.h>

#include <cjson/cJSON.h>

#define PLACE_NAME 200 /* room for a name; a longer one counts as unknown */
#define PLACE_TEXT 256 /* room for place_spell() */
#define PLACE_STOP 320 /* room for a command */

struct place {
	const char *kind; /* "container", "pod" or "unit" */
	char name
		[PLACE_NAME]; /* 12 digits of a container's id, NAMESPACE/NAME of a pod, or the unit's name */
	char stop[PLACE_STOP]; /* the command that ends it, quoted for a shell; "" if uncertain */
	int64_t user;          /* the uid whose systemd runs it, or -1 */
};

/* Finds the place of an item of the status. Returns false if the process is on another host, has ended or is hidden, if it is
 * in no such place, or if it shares its cgroup with the caller. A lease has a place only while a guard --grace keeps it. */
bool place_find(struct place *place, const cJSON *item);

/* Returns false for the name of a place that a terminal does not show: a scope such as a login's, which is no container. */
bool place_is_shown(const char *name);

/* Writes it as "pod team/backup-x7k2p", or "" if none is shown. Returns `out`. */
const char *place_spell(char out[PLACE_TEXT], const cJSON *item);

/* Adds it to the item as the object "runs_in", if there is one. */
void place_note(cJSON *item);

#endif
