/* Names of locks as users may write them on the command line. */
#ifndef TOOLS_NAME_H
#define TOOLS_NAME_H

#include <stdbool.h>
#include <stddef.h>

/* Returns true if `text` is a valid name. Otherwise prints the rule. */
bool name_accept(const char *text);

/* Does the same for one name, or several joined by '+'. */
bool name_accept_group(const char *text);

/* Writes the first name of a group. A single name, or the spelling of a path, is copied. */
void name_first(char *out, size_t room, const char *names);

#endif
