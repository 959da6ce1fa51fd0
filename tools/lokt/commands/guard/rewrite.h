/* Turns arguments in the style of flock(1) into a valid command line of guard. The new line is checked and shown to the
 * user as advice, and is never run. */
#ifndef TOOLS_GUARD_REWRITE_H
#define TOOLS_GUARD_REWRITE_H

#include <stdbool.h>

#include "client/mount/target.h"
#include "core/base/word.h"

struct args;
struct guard;

struct rewrite {
	char **argv; /* the corrected arguments, for args_parse() */
	int argc;
	/* The error message for the first mistake in the user's arguments, or NULL. An invalid lock name does not count
	 * here. */
	const char *why;
	/* What the user gave in place of a valid lock name, such as a path. NULL if the name needed no correction. */
	const char *operand;
	/* The kind of the invalid lock name in `operand`: free text, a path in locks/, or another file. */
	enum target_kind kind;
	struct target target;
	/* Storage for "./NAME", if the user's lock name turns out to be a file. */
	char file[NAME_MAX + 3];
	char fraction[32];          /* storage for a timeout such as .5, rewritten as 0.5 */
	char line[2 * WORD_QUOTED]; /* the corrected arguments as one line, quoted for a shell */
};

/* Corrects the arguments `argv` into a valid command line of guard, and stores that in `rewrite`. `args` describes
 * guard's flags. If the arguments were given to another command, `why` is that command's error message, and otherwise
 * NULL. Returns false if there is no correction to suggest. After true, the caller must call rewrite_free(). */
bool rewrite_make(
	struct rewrite *rewrite, const struct args *args, int argc, char **argv, const char *why);

/* Prints the usage error and the corrected command line. `guard` holds the parsed flags of the corrected line. */
void rewrite_say(struct rewrite *rewrite, const struct guard *guard);

/* Frees rewrite::argv. */
void rewrite_free(struct rewrite *rewrite);

#endif
