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
	char name[SPELLING_ROOM]; /* of the lock; see spelling.h */
	char link[SPELLING_ROOM]; /* of the symbolic link in the mount that led there; "": none */
	char path[PATH_MAX];      /* absolute, of a file that need not exist; "": it is a NAME */
};

/* The sentence about paths in a command's help. */
#define TARGET_HELP                                                                                \
	"PATH is a file in run/ or files/: run/x.lock, /mnt/lokt/run/x.lock, ./x.lock.\n"

/* Finds the lock and its mount (`where`: --mount). `accept` checks a NAME. Returns CODE_OK, or the exit code after a
 * message. */
int target_find(struct target *target, const char *text, bool (*accept)(const char *name),
	const char *where);

/* Does the same for the only operand of a command. */
int target_settle(struct target *target, const struct args *args, bool (*accept)(const char *name),
	const char *where);

/* What an operand stands for where only names are taken. */
enum target_kind {
	TARGET_NONE, /* it is a name or a group already, or no name can replace it */
	TARGET_TEXT, /* a text such as a branch */
	TARGET_LOCK, /* a path such as locks/NAME; mount::root is its mount, or "" for the usual one */
	TARGET_FILE,    /* a file in run/ or files/, which no name excludes */
	TARGET_FOREIGN, /* a file outside of Lokt; all its paths lead to one name, except hard links */
};

/* Finds a name to advise for `text`, and prints nothing. Unless it returns TARGET_NONE, target::name is valid for guard. */
enum target_kind target_guess(struct target *target, const char *text);

/* For commands that take no path. If `text` is one, says what to use instead and returns true. */
bool target_redirect(const char *command, const char *text, const char *where);

/* Returns mount_status() of the target. For a path it adds "removed", the locks on removed files that had this path, and
 * "daemon" as in status.json. */
cJSON *target_status(const struct target *target);

#endif
