/* Looks up declarations, and the rights that they give. A declaration is a file in declared/. Its name consists of a
 * lock's name or `PREFIX*`, and of fixed options such as `slots=`. Its write permission bits say who may take the lock.
 *
 * The engine does not know who is in a Unix group. The requester's host looks up the one group that matters, and puts the
 * result into actor::group. */
#ifndef CORE_DECLARED_H
#define CORE_DECLARED_H

#include "node.h"

/* The largest size of a file in declared/, in bytes; the file's contents describe the lock. */
#define DECLARED_SIZE_MAX 1024
#define GROUP_WRITES 0020 /* the bits of its mode that admit users */
#define OTHERS_WRITE 0002
#define TEAM_NONE UINT32_MAX /* in place of a gid: the declaration has no team */

struct declaration {
	const struct dentry *entry;
	struct terms terms;
};

enum right {
	RIGHT_NO,
	RIGHT_YES,
	/* The right depends on whether the user is in the Unix group of the declaration's file, and the host has not
	 * looked that up (actor::group). */
	RIGHT_UNKNOWN,
};

/* Returns true for declared/, and for a file in it. */
bool node_is_declared(const struct node *node);

/* Finds the declaration with exactly this name or `PREFIX*`. Returns false if there is none. */
bool declaration_named(const struct engine *engine, const char *pattern, struct declaration *found);

/* Returns the file of that declaration, or NULL. It is quicker, since it does not read the terms. */
const struct dentry *declaration_file(const struct engine *engine, const char *pattern);

/* Finds the declaration that governs a name: the name's own, or else that of its longest declared prefix. If `name` is
 * `PREFIX*`, finds the declaration that covers all names with that prefix. Returns false if there is none. The path of a
 * file never has one. */
bool declaration_of(const struct engine *engine, const char *name, struct declaration *found);

/* Finds the declaration that would govern a name if the two entries in `gone` were removed from declared/. Either entry
 * may be NULL. Returns false if there is none. See declaration_of(). */
bool declaration_without(const struct engine *engine, const char *name,
	const struct dentry *const gone[2], struct declaration *found);

/* Returns true if another declaration starts with the prefix of `pattern`, which is `PREFIX*`. For example, `db-main`
 * and `db-eu-*` are both within `db-*`. */
bool declaration_within(const struct engine *engine, const char *pattern);

/* Advances `declaration` to the next of all declarations. Begin with a declaration::entry of NULL. Returns false at the
 * end. */
bool declaration_next(const struct engine *engine, struct declaration *declaration);

/* Returns true if a declaration is open to everybody, so that its file's Unix group gives no right to freeze. From rules
 * version 6 on, that is so if the gid is 0 and others may write the file. `lokt declare --everyone` creates such files,
 * and in a container any user may be in group 0. */
bool declaration_is_public(const struct engine *engine, const struct declaration *declaration);

/* Returns a declaration's team: the gid of the Unix group whose members may freeze its names. Returns TEAM_NONE if there
 * is none. */
uint32_t declaration_team(const struct engine *engine, const struct declaration *declaration);

/* Returns true if the same declaration governs `a` and `b`, or if none governs either. Each is a name or `PREFIX*`. From
 * version 6 of the rules on, two declarations count as the same if their files have the same owner, and the same Unix
 * group may freeze their names. */
bool governors_agree(const struct engine *engine, const char *a, const char *b);

/* Returns whether a user may take the locks that a declaration governs. */
enum right right_to_take(const struct declaration *declaration, const struct actor *who);

/* Returns whether a user may freeze the locks that a declaration governs. */
enum right right_to_freeze(const struct engine *engine, const struct declaration *declaration,
	const struct actor *who);

/* Returns true if a user has an admin's rights over all of `names`. The user must be root, an admin or the mount's
 * owner, or must own the declaration of each name. */
bool actor_governs(const struct engine *engine, const struct actor *who, const char *names);

#endif
