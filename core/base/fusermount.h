/* Chooses among the copies of fusermount3 on a machine. The caller supplies the function that examines each file.
 *
 * libfuse mounts with the copy of its own installation, and searches PATH only if that one is missing (lib/mount.c). So a user
 * can mount although PATH begins with a copy that is not setuid, such as Homebrew's. That copy cannot unmount. */
#ifndef CORE_FUSERMOUNT_H
#define CORE_FUSERMOUNT_H

#include <limits.h>
#include <stdbool.h>

#define FUSERMOUNT "fusermount3"

/* What is at a path, from worst to best: nothing executable, an ordinary program, or one that is setuid root. */
enum fusermount_power { FUSERMOUNT_ABSENT, FUSERMOUNT_RUNS, FUSERMOUNT_SETUID_ROOT };

/* The chosen copy. */
struct fusermount {
	enum fusermount_power power;
	/* True if it is the distribution's copy, in /usr/bin or /bin. */
	bool packaged;
	/* What to run, or to type: its path, or the mere name if PATH leads to it or there is no copy. */
	char command[PATH_MAX];
	char path[PATH_MAX]; /* "" if there is no copy */
};

/* Chooses the first copy on PATH if that is setuid root. Otherwise it prefers a setuid copy to an ordinary one, and among
 * equals the distribution's. `folders` is the value of PATH, or NULL. `examine` classifies the file at a path. */
struct fusermount fusermount_choose(
	const char *folders, enum fusermount_power (*examine)(const char *path));

#endif
