/* What one can do about a lock that cannot be had: commands, and what they do. */
#ifndef TOOLS_ADVICE_H
#define TOOLS_ADVICE_H

#include <stdbool.h>
#include <stddef.h>

#include <cjson/cJSON.h>

#include "spelling.h"

struct reasons;

#define ADVICE_MAX 8

struct advice {
	struct {
		char command[2 * SPELLING_WORD + 32];
		char does[160];
	} lines[ADVICE_MAX];
	size_t count;
	char ask[160]; /* whom to ask for what only somebody else may do; "": nobody */
};

/* Finds out what helps with a lock of this status (as status/<name>.json). It never suggests to act as somebody else:
 * `label` is the caller's own ("": the user's name). `owner`: the caller may do everything, being root or whose the
 * mount is. */
void advice_find(struct advice *advice, const cJSON *status, const char *label, bool owner);

/* Does the same for the file at the absolute `path`. It suggests removing a file only if that is stale. */
void advice_find_file(struct advice *advice, const struct reasons *reasons, const char *path);

#endif
