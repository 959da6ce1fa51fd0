/* The command line of `lokt guard`. */
#ifndef TOOLS_GUARD_FLAGS_H
#define TOOLS_GUARD_FLAGS_H

#include <stdbool.h>
#include <stdint.h>

#include "client/label.h"
#include "client/mount.h"
#include "client/request.h"
#include "duty.h"

/* What the user asked for, and the mount that serves it. */
struct guard {
	const char *where; /* the value of --mount, or NULL */
	struct mount mount;
	struct request request;
	char label[LABEL_ROOM];
	struct duty duty;
	bool quiet, reenter, under_lease, no_fork;
	uint64_t refused; /* the exit code when the lock is not granted */
};

/* Reads and checks the command line. `guard` has the defaults, and its mount is still to be found afterwards. Returns true
 * to continue, or false after --help or a usage error, with the exit code in `*code`. */
bool guard_parse(struct guard *guard, int argc, char **argv, int *code);

#endif
