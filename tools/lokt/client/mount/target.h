/* Finds the lock that a command's operand refers to. The operand is a lock NAME, or the PATH of a file in run/ or files/. */
#ifndef TOOLS_TARGET_H
#define TOOLS_TARGET_H

#include <limits.h>
#include <stdbool.h>

#include "client/view/view.h"
#include "mount.h"
#include "base/spelling.h"

struct args;

struct target {
	struct mount mount;
	/* The lock's name; for a file, its path as base/spelling.h encodes it. */
	char name[SPELLING_ROOM];
	/* If the user named a symbolic link in the mount instead of the locked file, this is the link's path in the mount.
	 * Otherwise it is "". */
	char link[SPELLING_ROOM];
	/* The absolute path of the locked file, which need not exist; "" if the user gave a NAME. */
	char path[PATH_MAX];
};

/* The sentence that explains the operand PATH in a command's --help. */
#define TARGET_HELP                                                                                \
	"PATH is a file in the mount's run/ or files/, such as run/x.lock or ./x.lock.\n"

/* Fills in `target` with the lock that the operand `text` refers to, and with its mount. `accept` validates `text` if it is
 * a name rather than a path. `where` is the value of --mount, or NULL. Returns CODE_OK, or prints an error and returns the
 * exit code. */
int target_find(struct target *target, const char *text, bool (*accept)(const char *name),
	const char *where);

/* Calls target_find() for a command's only operand, and refuses any other number of operands. Returns CODE_OK, or prints an
 * error and returns the exit code. */
int target_settle(struct target *target, const struct args *args, bool (*accept)(const char *name),
	const char *where);

/* What the user probably meant by an operand, in a command that takes only lock names. */
enum target_kind {
	/* There is nothing to suggest: the operand is already a valid lock name or group of locks (a+b), or no name can
	 * replace it. */
	TARGET_NONE,
	TARGET_TEXT, /* the operand is free text, such as the name of a git branch */
	/* The operand is a path such as locks/NAME. target::mount then has the mount point in that path, or "" if there is
	 * none. */
	TARGET_LOCK,
	/* The operand is a file in run/ or files/. Taking a named lock instead would not keep out programs that lock the
	 * file. */
	TARGET_FILE,
	/* The operand is a file outside any lokt mount. The suggested lock name comes from the resolved path, so it is the
	 * same for all paths to that file, except hard links. */
	TARGET_FOREIGN,
};

/* Guesses what the user meant by the operand `text`, and puts a valid lock name to suggest in target::name. There is no
 * suggestion if it returns TARGET_NONE. It prints nothing. */
enum target_kind target_guess(struct target *target, const char *text);

/* Refuses a path as the operand of a `command` that takes only lock names. If `text` is a path, prints what to run instead
 * and returns true. */
bool target_redirect(const char *command, const char *text, const char *where);

/* Returns the status of the target's lock, as lock_status() does. For a file it also notes lock_view::removed and
 * lock_view::daemon_pid. */
struct lock_view *target_status(const struct target *target);

#endif
