/* Writes the declarations in declared/ as JSON. A declaration's description is the contents of its file, which the
 * engine's host stores. */
#ifndef CORE_VIEW_DECLARED_H
#define CORE_VIEW_DECLARED_H

#include "view.h"

/* Writes the JSON field "declared" in the status of the lock `name`. Writes nothing if no declaration applies to that
 * name. */
void view_declaration(const struct view *view, const char *name, struct text *text);

/* Writes all declarations as a JSON array. */
void view_declarations(const struct view *view, struct text *text);

#endif
