/* The lines of `lokt why` and `lokt status NAME` about a declared name. */
#ifndef TOOLS_DECLARATION_H
#define TOOLS_DECLARATION_H

#include <cjson/cJSON.h>

struct mount;

/* Adds the "description" to the declaration in a name's status, if it has one. */
void declaration_note(const struct mount *mount, cJSON *status);

/* Prints who may take the name of such a status, its terms and its description. Prints nothing unless it is declared. */
void declaration_print(const cJSON *status, const char *indent);

#endif
