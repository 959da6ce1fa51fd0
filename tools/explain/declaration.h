/* The lines of `lokt why` and `lokt status NAME` about a declared name. */
#ifndef TOOLS_DECLARATION_H
#define TOOLS_DECLARATION_H

#include <cjson/cJSON.h>

struct mount;

/* Adds the "description" to the declaration in a name's status, if it has one. */
void declaration_note(const struct mount *mount, cJSON *status);

/* Prints the declaration in a name's status: who may take the name, its slots and overdue time, and the description that
 * declaration_note() has added. Prints nothing if the name is not declared. */
void declaration_print(const cJSON *status, const char *indent);

#endif
