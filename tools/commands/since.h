/* What audit, stats and last share: the flags --since and --within, whose values need no quotes, and the note about a name without events. */
#ifndef TOOLS_SINCE_H
#define TOOLS_SINCE_H

#include <stdbool.h>
#include <stdint.h>

struct args;

/* Defines the flag --since. `value` points to the const char * that gets the flag's text. If the flag was given, call
 * since_take(). */
#define FLAG_SINCE(value)                                                                          \
	{                                                                                          \
		FLAG("since", FLAG_TEXT, value, "WHEN",                                            \
			"begin at a time: 10m ago, yesterday, 18:00, 2026-01-28T20:15Z"),          \
			.continued = true                                                          \
	}

/* Parses the value of --since into milliseconds since 1970. Removes the operands that continue it, as in
 * `--since 10m ago`. `where` is --mount. Returns false after a message if it is no moment. */
bool since_take(struct args *args, const char *where, int64_t *ms);

/* Parses the value of --within as a duration, and removes the operands that continue it, as in `--within 1 day`. On entry
 * `*ms` is the duration of the first word, and on return that of all words. Returns false after a message if the duration
 * is invalid. */
bool within_take(struct args *args, const char *where, int64_t *ms);

/* Says on standard error that the log has no events of `name`. With `since` the message adds "since that time". */
void since_say_none(const char *name, bool since);

#endif
