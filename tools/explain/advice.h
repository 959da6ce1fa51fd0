/* What one can do about a lock that cannot be had: commands, and what they do. */
#ifndef TOOLS_ADVICE_H
#define TOOLS_ADVICE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include <cjson/cJSON.h>

struct caller;
struct reasons;

#define ADVICE_MAX 32 /* each freeze has a line */

/* A line has any length, because a command that is cut may do harm. */
struct advice {
	struct {
		char *command; /* owned; quoted for a shell */
		char *does;    /* owned */
	} lines[ADVICE_MAX];
	size_t count;
	char ask[256];     /* whom to ask for what only somebody else may do; "": nobody */
	char warning[320]; /* why no kill is suggested; "": there is no such reason */
};

/* Finds out what helps with a lock of this status (as status/<name>.json). It never suggests to act as somebody else. */
void advice_find(struct advice *advice, const cJSON *status, const struct caller *caller);

/* Does the same for the file at the absolute `path`. It suggests removing a file only if that is stale. */
void advice_find_file(struct advice *advice, const struct reasons *reasons, const char *path);

/* Adds a line: `does` as it is, the command from the format. Without memory or room the line is left out. */
void advice_add(struct advice *advice, const char *does, const char *format, ...)
	__attribute__((format(printf, 3, 4)));

/* Frees the lines of either. */
void advice_finish(struct advice *advice);

/* Returns the command that ends the processes which keep an inherited hold; the caller frees it. Returns NULL if there
 * are none, if the caller may not end them all, or if their job would continue without the lock. In the last case
 * `*parent` is the process whose child would continue; otherwise it is 0. */
char *advice_kill(const cJSON *holder, int64_t *parent);

#endif
