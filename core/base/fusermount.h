/* Chooses among the copies of fusermount3 on a machine. The callers look at the files.
 *
 * libfuse mounts with the copy of its own installation, and searches PATH only if that one is missing (lib/mount.c). So a user
 * can mount although PATH begins with a copy that is not setuid, such as Homebrew's. That copy cannot unmount. */
#ifndef CORE_FUSERMOUNT_H
#define CORE_FUSERMOUNT_H

#include <limits.h>
#include <stdbool.h>

#define FUSERMOUNT "fusermount3"

/* What a file is good for. Each value includes the one before it. */
enum fusermount_power { FUSERMOUNT_ABSENT, FUSERMOUNT_RUNS, FUSERMOUNT_SETUID_ROOT };

/* The chosen copy. */
struct fusermount {
	enum fusermount_power power;
	/* True if it is in a folder of the distribution. */
	bool packaged;
	/* What to run, or to type: its path, or the mere name if PATH leads to it or there is no copy. */
	char command[PATH_MAX];
	char path[PATH_MAX]; /* "" if there is no copy */
};

/* Chooses the first copy on PATH if that is setuid root. Otherwise it takes the most powerful one, and prefers the
 * distribution's. `folders` is the value of PATH, or NULL. `examine` says what the file at a path is good for. */
struct fusermount fusermount_choose(
	const char *folders, enum fusermount_power (*examine)(const char *path));

#endif
