/* Reads and changes one declaration, which is a file in the mount's folder declared/. `lokt declare` and `lokt import`
 * use these functions. `dir` is always a descriptor of that folder. */
#ifndef TOOLS_DECLARE_FILE_H
#define TOOLS_DECLARE_FILE_H

#include <limits.h>

#include "client/view/view.h"
#include "core/base/spec.h"

struct mount;

#define DESCRIPTION_MAX 1024 /* the longest description of a declaration, in bytes */

struct declared_file {
	char name[NAME_MAX + 1]; /* the file's name in declared/; "" if the file does not exist */
	struct terms terms;
	uint32_t uid, gid, mode;
	size_t len; /* the length of `description`, which may contain any bytes */
	char description[DESCRIPTION_MAX];
};

/* Loads a declaration into `file`. The description is read from
 * the declaration's file in the folder `dir`. Returns 0, or the errno of that read. */
int declared_load(struct declared_file *file, int dir, const struct declaration *declared);

/* Returns the declaration of exactly the name or prefix `pattern`, or NULL. */
const struct declaration *declared_named(const struct records *jobs, const char *pattern);

/* Returns true if two declarations have the same slots, overdue time, description, owner, Unix group and mode. Their file
 * names are not compared. */
bool declared_equal(const struct declared_file *a, const struct declared_file *b);

/* Changes the declaration `old` into `new`, or creates `new` if `old` is NULL. The change takes several system calls.
 * Meanwhile, a user whose access is the same under `old` and `new` neither gains nor loses access. Returns CODE_OK, or
 * another exit code after a message. */
int declared_put(const struct mount *mount, int dir, const struct declared_file *old,
	const struct declared_file *new);

/* Returns true if a lock is in use, and the declaration `terms` would make it a pool with named slots or a slot of one, or end
 * that. `status` is the lock's. It returns false for the slots of a pool that would end, since the pool is in use too. */
bool lock_is_recast(const struct lock_view *status, const struct terms *terms);

/* Prints why the mount has refused to change a declaration, and returns the exit code. `terms` has the name and the
 * settings that were asked for, and `err` is the errno. */
int declared_refuse(const struct mount *mount, const struct terms *terms, int err);

#endif
