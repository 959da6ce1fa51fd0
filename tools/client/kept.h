/* The saved output of a failed run: one small file below ~/.cache/lokt for each host, mount and name. guard writes it, and
 * only `lokt why` shows it. A home folder may hang, so call these functions through timed_call(). */
#ifndef TOOLS_KEPT_H
#define TOOLS_KEPT_H

#include <stdbool.h>
#include <stdint.h>

struct mount;

#define KEPT_LINES 10
#define KEPT_LINE 320 /* room for one line, with its newline */
#define KEPT_FILE 512 /* room for the name of the run's file */
#define KEPT_TEXT (KEPT_LINES * KEPT_LINE + 1)

/* What the run's standard error was. The files store these letters. */
enum sink {
	SINK_FILE = 'f',   /* only this one has lines */
	SINK_STILL = 's',  /* a file that did not grow */
	SINK_CUT = 'c',    /* a file that has shrunk */
	SINK_CLOSED = 'x', /* a file that the job's user cannot read */
	SINK_PIPE = 'p',
	SINK_TERMINAL = 't',
	SINK_NULL = 'n',
	SINK_JOURNAL = 'j',
	SINK_UNKNOWN = 'u',
};

struct kept {
	uint64_t token;
	int64_t start_ms; /* since 1970; a mount with a new log repeats the tokens */
	enum sink sink;
	char file[KEPT_FILE];  /* "" if it has no name */
	char lines[KEPT_TEXT]; /* each ends with a newline */
};

/* Replaces the caller's file for this name. It does nothing without a home folder that is the caller's own and writable. */
void kept_write(const struct kept *kept, const struct mount *mount, const char *name);

/* Returns the text of that file, which the caller frees, or NULL. */
char *kept_read(const struct mount *mount, const char *name);

/* Parses that text. Returns false if it is not whole. The strings are not safe to print. */
bool kept_parse(struct kept *kept, const char *text);

/* Removes that file. */
void kept_remove(const struct mount *mount, const char *name);

#endif
