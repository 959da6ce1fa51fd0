/* Declarations as JSON. Their descriptions are the contents of their files, which the host stores. */
#ifndef CORE_VIEW_DECLARED_H
#define CORE_VIEW_DECLARED_H

#include "view.h"

/* Writes the member "declared" of a name's status, or nothing if no declaration governs the name. */
void view_declaration(const struct view *view, const char *name, struct text *text);

/* Writes the array of all declarations. */
void view_declarations(const struct view *view, struct text *text);

#endif
