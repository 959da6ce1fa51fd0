/* Declarations: the files in declared/. A file's name has the terms of a lock, and its write bits say who may take it.
 *
 * The engine knows no groups. The requester's host looks up the one that matters, and puts the result into actor::group. */
#ifndef CORE_DECLARED_H
#define CORE_DECLARED_H

#include "node.h"

#define DECLARED_SIZE_MAX 1024 /* bytes of a description */
#define TEAM_NONE UINT32_MAX   /* no group has this number */

struct declaration {
	const struct dentry *entry;
	struct terms terms;
};

enum right {
	RIGHT_NO,
	RIGHT_YES,
	RIGHT_UNKNOWN, /* it depends on the file's group, and actor::group is not about that one */
};

/* Returns true for declared/, and for a file in it. */
bool node_is_declared(const struct node *node);

/* Finds the declaration with exactly this name or `PREFIX*`. Returns false if there is none. */
bool declaration_named(const struct engine *engine, const char *pattern, struct declaration *found);

/* Finds the declaration that governs a name: its own, or else that of its longest prefix. For `PREFIX*` it finds the one that
 * covers all those names. Returns false if there is none, as for every path. */
bool declaration_of(const struct engine *engine, const char *name, struct declaration *found);

/* Does the same, as if two entries were gone. Either may be NULL. */
bool declaration_without(const struct engine *engine, const char *name,
	const struct dentry *const gone[2], struct declaration *found);

/* Returns true if another declaration than the one that covers `PREFIX*` governs some of its names. */
bool declaration_within(const struct engine *engine, const char *pattern);

/* Steps through all declarations. Begin with an `entry` of NULL. Returns false at the end. */
bool declaration_next(const struct engine *engine, struct declaration *declaration);

/* Returns true if the file's group counts for nothing. From version 6 on that is group 0 where others may write, since `lokt
 * declare --everyone` leaves that group, and containers give it to any user. */
bool declaration_is_public(const struct engine *engine, const struct declaration *declaration);

/* Returns the group whose members may freeze the names of a declaration, or TEAM_NONE. */
uint32_t declaration_team(const struct engine *engine, const struct declaration *declaration);

/* Returns true if one declaration governs both patterns, or none governs either. From version 6 on, two declarations with the
 * same owner and team count as one. */
bool governors_agree(const struct engine *engine, const char *a, const char *b);

/* Return whether a user may take the names of a declaration, and whether it may freeze them. */
enum right right_to_take(const struct declaration *declaration, const struct actor *who);
enum right right_to_freeze(const struct engine *engine, const struct declaration *declaration,
	const struct actor *who);

/* Returns true if a user has an admin's rights over all these names: it is privileged, or owns their declarations. */
bool actor_governs(const struct engine *engine, const struct actor *who, const char *names);

#endif
