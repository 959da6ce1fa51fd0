/* Users by their names. */
#ifndef TOOLS_USER_H
#define TOOLS_USER_H

#include <stdbool.h>
#include <stdint.h>

struct args;

#define USER_TEXT 72

/* Writes the name of the user `uid`, cleaned, or the number if there is none: what the mount calls
 * a holder that has no label. */
void user_spell(char out[USER_TEXT], int64_t uid);

/* Writes the name of the group `gid`, cleaned, or the number if there is none. */
void group_spell(char out[USER_TEXT], int64_t gid);

/* Parses the value of --user: a user's name or number. Returns false after a usage error. */
bool user_take(const struct args *args, const char *text, int64_t *uid);

#endif
