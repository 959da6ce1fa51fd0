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
	const char *where, *owner,
		*on_lost;   /* the values of --mount, --owner and --on-lost, or NULL */
	const char *reason; /* the value of --reason, or NULL */
	struct mount mount;
	struct request request;
	char label[LABEL_ROOM];
	struct duty duty;
	bool quiet, reenter, under_lease, no_fork, exclusive;
	char *shell[4];   /* the argv that runs the string of -c: $SHELL, "-c", the string, NULL */
	uint64_t refused; /* the exit code when the lock is not granted */
};

/* Parses and checks guard's command line into `guard`. It does not look for the mount. Returns true to continue, or false
 * after --help or a usage error, with the exit code in `*code`. */
bool guard_parse(struct guard *guard, int argc, char **argv, int *code);

/* Prints a usage error for another command, such as `lokt lock`, that was given arguments meant for guard. The message is
 * `why` and an equivalent line of `lokt guard`. If guard would refuse the arguments too, it is guard's own usage error.
 * `argv` is as for args_parse(). Returns the exit code. */
int guard_advise(const char *why, int argc, char **argv);

#endif
