/* Prints the lines about a lock's declaration in `lokt why` and `lokt status NAME`. */
#ifndef TOOLS_DECLARATION_H
#define TOOLS_DECLARATION_H

#include "client/view/view.h"

struct mount;

/* Reads the description of the lock's declaration from the mount, and notes it there. It lasts until
 * str_release(). */
void declaration_note(const struct mount *mount, struct lock_view *status);

/* Prints the declaration in a name's status: who may take the name, its slots and overdue time, and the description that
 * declaration_note() has noted. Prints nothing if the name is not declared. */
void declaration_print(const struct lock_view *status, const char *indent);

#endif
