/* Rewrites a line in the manner of flock(1) as one that guard takes. The new line is checked and shown, and never run. */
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
	const char *why;       /* the first change apart from the name; NULL: none */
	const char *operand;   /* that stands for the name; NULL: none */
	enum target_kind kind; /* of that operand */
	struct target target;
	char file[NAME_MAX + 3];    /* a bare word as a path */
	char fraction[32];          /* the new value of -w */
	char line[2 * WORD_QUOTED]; /* the new arguments as words of a shell */
};

/* Rewrites the arguments. `args` has guard's flags. `why` is NULL, or why another command refuses these arguments.
 * Returns false if there is nothing to advise. Otherwise call rewrite_free(). */
bool rewrite_make(
	struct rewrite *rewrite, const struct args *args, int argc, char **argv, const char *why);

/* Refuses the old line and shows the new one. `guard` has what the new one asks for. */
void rewrite_say(struct rewrite *rewrite, const struct guard *guard);

/* Frees rewrite::argv. */
void rewrite_free(struct rewrite *rewrite);

#endif
