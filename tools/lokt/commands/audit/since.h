/* Parses the flags --since and --within for `lokt audit`, `lokt stats` and `lokt last`. A value may be several words
 * without quotes. This module also prints the notice that a lock has no events. */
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
			"start at a time: 10m ago, yesterday, 18:00, 2026-01-28T20:15Z"),          \
			.continued = true                                                          \
	}

/* Parses the value of --since into `*ms`, in milliseconds since 1970. The value may be several words, as in
 * `--since 10m ago`, and the extra words are removed from the operands. `where` is the value of --mount. Returns false
 * after a message if the time is invalid. */
bool since_take(struct args *args, const char *where, int64_t *ms);

/* Parses the value of --within, which may be several words, as in `--within 1 day`. The extra words are removed from the
 * operands. On entry `*ms` is the duration that the first word gives, and on return the whole duration. Returns false
 * after a message if the duration is invalid. */
bool within_take(struct args *args, const char *where, int64_t *ms);

/* Prints "the log has no events of NAME" to standard error. If `since` is true, adds "since that time". */
void since_say_none(const char *name, bool since);

#endif
