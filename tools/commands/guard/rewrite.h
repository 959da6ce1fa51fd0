/* Turns arguments in the style of flock(1) into a valid command line of guard. The new line is checked and shown to the
 * user as advice, and is never run. */
#ifndef TOOLS_GUARD_REWRITE_H
#define TOOLS_GUARD_REWRITE_H

#include <stdbool.h>

#include "client/target.h"
#include "core/base/word.h"

struct args;
struct guard;

struct rewrite {
	char **argv; /* the new arguments, for args_parse() */
	int argc;
	/* The message for the first mistake in the old arguments, not counting an invalid lock name. NULL if there is
	 * none. */
	const char *why;
	/* The old argument, such as a path, that was replaced with a lock name. NULL if none was. */
	const char *operand;
	enum target_kind kind; /* what `operand` is: a text, a path in locks/, a file, and so on */
	struct target target;
	char file[NAME_MAX + 3];    /* storage for "./WORD", if the operand WORD names a file */
	char fraction[32];          /* storage for a timeout such as .5, rewritten as 0.5 */
	char line[2 * WORD_QUOTED]; /* the new arguments, quoted for a shell */
};

/* Fills in `rewrite` with a corrected form of the arguments `argv`. `args` describes guard's flags. `why` is NULL, or the
 * message with which another command refuses these arguments. Returns false if there is no correction to suggest. After
 * true, the caller must call rewrite_free(). */
bool rewrite_make(
	struct rewrite *rewrite, const struct args *args, int argc, char **argv, const char *why);

/* Prints the usage error and the corrected command line. `guard` holds the parsed flags of the corrected line. */
void rewrite_say(struct rewrite *rewrite, const struct guard *guard);

/* Frees rewrite::argv. */
void rewrite_free(struct rewrite *rewrite);

#endif
