/* Parses the command line of `lokt guard`. */
#ifndef TOOLS_GUARD_FLAGS_H
#define TOOLS_GUARD_FLAGS_H

#include <stdbool.h>
#include <stdint.h>

#include "client/mount/label.h"
#include "client/mount/mount.h"
#include "client/mount/request.h"
#include "duty.h"

/* The parsed command line of `lokt guard`, and the mount that it uses. */
struct guard {
	const char *where, *owner,
		*on_lost;   /* the values of --mount, --owner and --on-lost, or NULL */
	const char *reason; /* the value of --reason, or NULL */
	struct mount mount;
	struct request request;
	char label[LABEL_ROOM];
	struct duty duty;
	bool quiet, reenter, no_fork;
	/* The argv that runs the value of -c in a shell: $SHELL, "-c", the value, NULL. */
	char *shell[4];
	uint64_t refused; /* the exit code if the lock is held or frozen, or the wait times out */
};

/* Parses and checks guard's command line into `guard`. It does not look for the mount. Returns true to continue, or false
 * after --help or a usage error, with the exit code in `*code`. */
bool guard_parse(struct guard *guard, int argc, char **argv, int *code);

/* Prints a usage error when another command, such as `lokt lock`, got arguments that were meant for guard. It prints
 * `why` and suggests a `lokt guard` command line. If the arguments are wrong for guard too, it prints guard's own usage
 * error. `argv` is as for args_parse(). Returns the exit code. */
int guard_advise(const char *why, int argc, char **argv);

#endif
