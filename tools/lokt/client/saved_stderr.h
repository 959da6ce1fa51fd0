/* Saves and reads the last error output of a failed run. There is one small file below ~/.cache/lokt for each host, mount
 * and lock name. `lokt guard` writes it, and only `lokt why` shows it. Access to a home folder may hang, so call these
 * functions through timed_call(). */
#ifndef TOOLS_SAVED_STDERR_H
#define TOOLS_SAVED_STDERR_H

#include <stdbool.h>
#include <stdint.h>

struct mount;

#define SAVED_STDERR_LINES 10
#define SAVED_STDERR_LINE 320 /* the buffer size for one saved line of output, with its newline */
/* The buffer size for the path of the file that was the run's standard error. */
#define SAVED_STDERR_FILE 512
#define SAVED_STDERR_TEXT (SAVED_STDERR_LINES * SAVED_STDERR_LINE + 1)

/* Where the standard error of a job's run went. The cache file with the run's output stores the value as a letter. */
enum sink {
	SINK_FILE = 'f',   /* standard error was a file; only in this case are lines of it saved */
	SINK_STILL = 's',  /* standard error was a file that did not grow during the run */
	SINK_CUT = 'c',    /* standard error was a file that shrank during the run */
	SINK_CLOSED = 'x', /* standard error was a file that the job's user cannot read */
	SINK_PIPE = 'p',
	SINK_TERMINAL = 't',
	SINK_NULL = 'n',
	SINK_JOURNAL = 'j',
	SINK_UNKNOWN = 'u',
};

struct saved_stderr {
	uint64_t token;
	/* When the run began, in ms since 1970. The token alone does not identify the run: a mount with a new log repeats
	 * tokens. */
	int64_t start_ms;
	int64_t written_ms; /* when the cache file was written, on that clock; only saved_stderr_parse() sets it */
	enum sink sink;
	char file
		[SAVED_STDERR_FILE]; /* the file to which the run's standard error went; "": none */
	char lines[SAVED_STDERR_TEXT]; /* the run's last lines of output, each with its newline */
};

/* Returns false if the caller's home folder is missing or another user's. Nothing is saved then. */
bool saved_stderr_has_home(void);

/* Saves a failed run's output in the caller's cache file for the lock `name`, and replaces any earlier output. Does nothing
 * unless the home folder is the caller's own and writable. */
void saved_stderr_write(
	const struct saved_stderr *saved, const struct mount *mount, const char *name);

/* Reads the caller's cache file for the lock `name`. Returns its mtime in ms, a blank and its contents, or NULL. The
 * caller frees the text. */
char *saved_stderr_read(const struct mount *mount, const char *name);

/* Parses a text from saved_stderr_read() into `saved`. Returns false if the text is incomplete. The parsed strings are not safe to
 * print. */
bool saved_stderr_parse(struct saved_stderr *saved, const char *text);

/* Removes the caller's cache file with the saved output for the lock `name`. */
void saved_stderr_remove(const struct mount *mount, const char *name);

#endif
