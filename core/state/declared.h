/* Declarations: the files in declared/. A file's name has a lock's name and its terms, such as its size. The file's write
 * bits say who may take the lock.
 *
 * The engine does not know who is in a Unix group. The requester's host looks up the one group that matters, and puts the
 * result into actor::group. */
#ifndef CORE_DECLARED_H
#define CORE_DECLARED_H

#include "node.h"

#define DECLARED_SIZE_MAX 1024 /* the most bytes in a file of declared/, which has a description */
#define TEAM_NONE UINT32_MAX   /* in place of a gid: the declaration has no team */

struct declaration {
	const struct dentry *entry;
	struct terms terms;
};

enum right {
	RIGHT_NO,
	RIGHT_YES,
	/* Membership of the file's Unix group decides, and has not been looked up in actor::group. */
	RIGHT_UNKNOWN,
};

/* Returns true for declared/, and for a file in it. */
bool node_is_declared(const struct node *node);

/* Finds the declaration with exactly this name or `PREFIX*`. Returns false if there is none. */
bool declaration_named(const struct engine *engine, const char *pattern, struct declaration *found);

/* Finds the declaration that governs a name: the name's own, or else that of its longest declared prefix. If `name` is
 * `PREFIX*`, finds the declaration that covers all names with that prefix. Returns false if there is none. The path of a
 * file never has one. */
bool declaration_of(const struct engine *engine, const char *name, struct declaration *found);

/* Finds the declaration that would govern a name if the two entries in `gone` were removed from declared/. Either entry
 * may be NULL. Returns false if there is none. See declaration_of(). */
bool declaration_without(const struct engine *engine, const char *name,
	const struct dentry *const gone[2], struct declaration *found);

/* Returns true if a narrower declaration lies within the pattern `PREFIX*`: that of a name with this prefix, or of a
 * longer prefix. */
bool declaration_within(const struct engine *engine, const char *pattern);

/* Advances `declaration` to the next of all declarations. Begin with a declaration::entry of NULL. Returns false at the
 * end. */
bool declaration_next(const struct engine *engine, struct declaration *declaration);

/* Returns true if the Unix group of a declaration's file does not count as its team. From version 6 of the rules on, that
 * is so if the group is 0 and others may write the file. `lokt declare --everyone` leaves the file in group 0, and
 * containers give that group to any user. */
bool declaration_is_public(const struct engine *engine, const struct declaration *declaration);

/* Returns a declaration's team: the gid of the Unix group whose members may freeze its names. Returns TEAM_NONE if there
 * is none. */
uint32_t declaration_team(const struct engine *engine, const struct declaration *declaration);

/* Returns true if the same declaration governs `a` and `b`, or if none governs either. Each is a name or `PREFIX*`. From
 * version 6 of the rules on, two declarations count as the same if their files have the same owner and the same team. */
bool governors_agree(const struct engine *engine, const char *a, const char *b);

/* Returns whether a user may take the locks that a declaration governs. */
enum right right_to_take(const struct declaration *declaration, const struct actor *who);

/* Returns whether a user may freeze the locks that a declaration governs. */
enum right right_to_freeze(const struct engine *engine, const struct declaration *declaration,
	const struct actor *who);

/* Returns true if a user has an admin's rights over all these names: it is privileged, or owns their declarations. */
bool actor_governs(const struct engine *engine, const struct actor *who, const char *names);

#endif
