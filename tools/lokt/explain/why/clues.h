/* Reads clues about a lock file's holder from the file itself, such as a pid in its contents. */
#ifndef TOOLS_CLUES_H
#define TOOLS_CLUES_H

#include <limits.h>
#include <stdbool.h>
#include <stdint.h>

#include "client/view/view.h"

struct target;

enum life {
	/* The lock file's pid cannot be checked, since it may belong to another pid namespace or host. */
	LIFE_UNKNOWN,
	LIFE_ALIVE,
	/* A process has the lock file's pid, but it began after the file was last changed. */
	LIFE_REUSED,
	LIFE_DEAD,
};

struct clues {
	int error;          /* the errno if the lock file cannot be read, or 0 */
	int64_t touched_ms; /* the lock file's mtime, in ms since 1970 */
	bool empty;         /* true if the lock file or lock folder is empty */
	/* True if the lock is a folder that contains anything other than one valid PID file which is neither open nor
	 * locked. */
	bool crowded;
	/* If the lock is a folder, the name of the PID file in it; otherwise "". */
	char inner[NAME_MAX + 1];
	/* The pid found in the lock file's contents, a symbolic link's target, or a lock folder's PID file; 0 if there is
	 * none. */
	int64_t pid;
	/* The lock file's pid as the caller's pid namespace numbers it. It differs from `pid` if a container wrote the
	 * file. */
	int64_t outer;
	/* True if `pid` is only a guess: a number within other text that matches a running process. */
	bool guessed;
	enum life life; /* whether the process `pid` still runs */
};

/* Fills in `clues` by reading the lock file at target::path, which may also be a folder or a symbolic link. `status` is
 * from target_status(). */
void clues_find(struct clues *clues, const struct target *target, const struct lock_view *status);

#endif
