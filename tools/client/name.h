/* Names of locks as users may write them on the command line. */
#ifndef TOOLS_NAME_H
#define TOOLS_NAME_H

#include <stdbool.h>
#include <stddef.h>

#define NAME_TEXT 129 /* for any name */
#define NAME_HASH 10  /* digits at the end of a name that name_make() has made */

/* Returns true if `text` is a valid name. Otherwise prints the rule. */
bool name_accept(const char *text);

/* Does the same for one name, or several joined by '+'. */
bool name_accept_group(const char *text);

/* Writes the name for any text, as NAMES FOR ANY TEXT in lokt(1) defines it. Scripts of different versions must get the same
 * lock, so this never changes. */
void name_make(char name[NAME_TEXT], const char *text);

/* Returns the shell's words for that name, "$(lokt name TEXT)". They last until the next call. */
const char *name_advise(const char *text);

/* Writes the first name of a group. A single name, or the spelling of a path, is copied. */
void name_first(char *out, size_t room, const char *names);

#endif
