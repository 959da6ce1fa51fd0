/* What one can do about a lock that cannot be had: commands, and what they do. */
#ifndef TOOLS_ADVICE_H
#define TOOLS_ADVICE_H

#include <stddef.h>

struct reasons;

#define ADVICE_MAX 32 /* each freeze has a line */

/* The texts are strings of base/str.h, which have no length limit. A truncated command could do harm. */
struct advice {
	struct {
		const char *command; /* quoted for a shell */
		const char *does;
	} lines[ADVICE_MAX];
	size_t count;
	const char *ask;     /* whom to ask for what only somebody else may do; NULL: nobody */
	const char *warning; /* why no kill is suggested; NULL: there is no such reason */
};

/* Finds out what helps with a name. It suggests only what the caller may do, and each break names one hold. */
void advice_find(struct advice *advice, const struct reasons *reasons);

/* Does the same for the file at the absolute `path`. It suggests removing a file only if that is stale. */
void advice_find_file(struct advice *advice, const struct reasons *reasons, const char *path);

/* Adds the commands that lift the freezes of a status, as far as the caller may. `word` stands for a freeze on a path,
 * unless it is NULL. */
void advice_add_thaw(struct advice *advice, const struct reasons *reasons, const char *word);

/* Adds a line of advice. `format` makes the command, and `does` describes its effect. `does` is not copied, so it must outlive
 * `advice`. The line is dropped if `advice` is full. */
void advice_add(struct advice *advice, const char *does, const char *format, ...)
	__attribute__((format(printf, 3, 4)));

/* Prints the lines under the heading "What you can do". */
void advice_print(const struct advice *advice);

#endif
