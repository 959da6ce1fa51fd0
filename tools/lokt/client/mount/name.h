/* Names of locks as users may write them on the command line. */
#ifndef TOOLS_NAME_H
#define TOOLS_NAME_H

#include <stdbool.h>
#include <stddef.h>

#define NAME_TEXT 129 /* for any name */
#define NAME_HASH 10  /* digits at the end of a name that name_make() has made */

/* Returns true if `text` is a valid name. Otherwise prints the rule. */
bool name_accept(const char *text);

/* Returns true if `text` is a valid name, a prefix such as `prod-*`, or `@all`. Otherwise prints what is wrong with it. */
bool name_accept_wide(const char *text);

/* Does the same for one name, or several joined by '+'. */
bool name_accept_group(const char *text);

/* Writes the name for any text, as NAMES FOR ANY TEXT in lokt(1) defines it. Scripts of different versions must get the same
 * lock, so this never changes. */
void name_make(char name[NAME_TEXT], const char *text);

/* Returns true if `text` is a valid name, or several joined by '+'. */
bool name_is_group(const char *text);

/* Returns true if `text` is a number that a script would give to flock(1) as a descriptor. */
bool name_is_descriptor(const char *text);

/* What the user has probably meant by a text that is no name. */
enum misname {
	MISNAME_TEXT,    /* such as a branch; only this one may go through name_make() as it is */
	MISNAME_PATH,    /* one file has many of them */
	MISNAME_PATTERN, /* prod-* */
	MISNAME_GROUP,   /* a+b */
	MISNAME_OPTIONS, /* a@ttl=1s, or @all */
	MISNAME_EMPTY,
};

/* Classifies such a text. feature/login is a path only if the current directory has a folder `feature`. */
enum misname name_classify(const char *text);

/* Returns the shell's words for the name of such a text, "$(lokt name TEXT)", or NULL unless it is a MISNAME_TEXT. They last
 * until the next call. */
const char *name_advise(const char *text);

/* Returns a clause that says so if the text has only the letters of a name, but too many. Otherwise returns NULL. The clause
 * lasts until str_release(). */
const char *name_excess(const char *text);

/* Returns true if a group has the name `pool`, or a name of the form of its slots. */
bool names_use_pool(const char *names, const char *pool);

/* Writes the first name of a group. A single name, or the spelling of a path, is copied. */
void name_first(char *out, size_t room, const char *names);

#endif
