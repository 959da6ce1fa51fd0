/* The rights of the user who reads the status of a name. Clients take them from here, and have no copy of the rules. */
#ifndef CORE_VIEW_READER_H
#define CORE_VIEW_READER_H

#include "view.h"

struct declaration;
struct freeze;

/* What the host knows of that user. */
struct reader {
	uint32_t uid;
	bool privileged; /* as in struct actor */
	bool (*in_group)(void *context, uint32_t gid);
	void *context;
};

/* Write the member "role" of a declaration, and "may" of a freeze. Both write nothing without view::reader. */
void view_role(const struct view *view, const struct declaration *declaration, struct text *text);
void view_may(const struct view *view, const struct freeze *freeze, struct text *text);

#endif
