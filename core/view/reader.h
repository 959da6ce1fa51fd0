/* Adds to a lock's status the rights of the user who reads it, so that clients need not compute those rights themselves. */
#ifndef CORE_VIEW_READER_H
#define CORE_VIEW_READER_H

#include "view.h"

struct declaration;
struct freeze;

/* The user who reads a status, as the engine's host knows that user. */
struct reader {
	uint32_t uid;
	bool privileged; /* true if the user is the mount's owner, an admin, or root */
	bool (*in_group)(void *context, uint32_t gid);
	void *context;
};

/* Writes the JSON field "role": the role that a declaration gives the reading user, such as "member" or "stranger".
 * Writes nothing if view::reader is NULL. */
void view_role(const struct view *view, const struct declaration *declaration, struct text *text);

/* Writes the JSON member "may": whether the reading user may "lift" a freeze, "pass" it, or do "none" of these. Writes
 * nothing if view::reader is NULL. */
void view_may(const struct view *view, const struct freeze *freeze, struct text *text);

#endif
