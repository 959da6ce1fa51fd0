/* The lock that a user means by a NAME, or by the PATH of a file in run/ or files/. */
#ifndef TOOLS_TARGET_H
#define TOOLS_TARGET_H

#include <limits.h>
#include <stdbool.h>

#include "mount.h"
#include "base/spelling.h"

struct args;

struct target {
	struct mount mount;
	char name[SPELLING_ROOM]; /* the lock's name; a path is spelt as in base/spelling.h */
	/* The name of the symbolic link in the mount through which the user's path led to the locked file; "": none. */
	char link[SPELLING_ROOM];
	/* The absolute path of the locked file, which need not exist; "" if the user gave a NAME. */
	char path[PATH_MAX];
};

/* The sentence about paths in a command's help. */
#define TARGET_HELP                                                                                \
	"PATH is a file in run/ or files/: run/x.lock, /mnt/lokt/run/x.lock, ./x.lock.\n"

/* Finds the lock and its mount (`where`: --mount). `accept` checks a NAME. Returns CODE_OK, or the exit code after a
 * message. */
int target_find(struct target *target, const char *text, bool (*accept)(const char *name),
	const char *where);

/* Calls target_find() for a command's only operand, and refuses any other number of operands. Returns CODE_OK, or the exit
 * code after a message. */
int target_settle(struct target *target, const struct args *args, bool (*accept)(const char *name),
	const char *where);

/* What the user probably meant by an operand, in a command that takes only lock names. */
enum target_kind {
	/* The operand is already a valid name or group of locks (a+b), or no name can replace it. */
	TARGET_NONE,
	TARGET_TEXT, /* the operand is free text, such as the name of a git branch */
	/* The operand is a path such as locks/NAME. target::mount has the root of its mount, or "" for the usual mount. */
	TARGET_LOCK,
	/* The operand is a file in run/ or files/. A lock on a name does not exclude the locks on that file. */
	TARGET_FILE,
	/* The operand is a file outside any lokt mount. All paths to that file yield the same name, except hard links. */
	TARGET_FOREIGN,
};

/* Finds a name to advise for `text`, and prints nothing. Unless it returns TARGET_NONE, target::name is valid for guard. */
enum target_kind target_guess(struct target *target, const char *text);

/* For commands that take no path: if `text` is a path, prints what to use instead and returns true. */
bool target_redirect(const char *command, const char *text, const char *where);

/* Returns mount_status() of the target. For a path it adds "removed", the locks on removed files that had this path, and
 * "daemon" as in status.json. */
cJSON *target_status(const struct target *target);

#endif
