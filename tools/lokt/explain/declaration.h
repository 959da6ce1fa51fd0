/* Prints the lines about a lock's declaration in `lokt why` and `lokt status NAME`. */
#ifndef TOOLS_DECLARATION_H
#define TOOLS_DECLARATION_H

#include <cjson/cJSON.h>

struct mount;

/* Reads the description of the lock's declaration from the mount, and adds it to the "declared" of `status` as
 * "description". Adds nothing if there is no description. */
void declaration_note(const struct mount *mount, cJSON *status);

/* Prints the declaration in a name's status: who may take the name, its slots and overdue time, and the description that
 * declaration_note() has added. Prints nothing if the name is not declared. */
void declaration_print(const cJSON *status, const char *indent);

#endif
