/* Starts loktfs for `lokt mount`. It reuses the options of the previous mount at the same mount point. */
#ifndef TOOLS_LAUNCH_H
#define TOOLS_LAUNCH_H

#include <limits.h>
#include <stdbool.h>
#include <sys/types.h>

#define LAUNCH_OPTIONS (10 * PATH_MAX)

enum point_state {
	POINT_EMPTY, /* no lokt mount is at the mount point */
	POINT_DEAD,  /* a lokt mount is there, but its daemon is gone */
	POINT_SERVING,
	/* A lokt mount is there, but reading it fails, and not because its daemon is gone. */
	POINT_FAILING,
};

struct launch {
	char point[PATH_MAX]; /* the absolute path of the mount point */
	const char *wanted;   /* the value of -o, or NULL */
	bool boot;            /* true with --boot */
	enum point_state state;
	int err;          /* the errno from accessing the existing mount, or 0 */
	bool allow_other; /* true if the existing mount has the option allow_other */
	/* The options for `loktfs -o`, separated by commas, with state= first. launch_prepare() sets them. */
	char options[LAUNCH_OPTIONS];
	/* The options that a running mount has although -o does not name them, separated by commas. */
	char unnamed[LAUNCH_OPTIONS];
	bool known; /* true once launch_prepare() has settled the options for a new mount */
	/* True if launch_prepare() has found no record of the previous mount's options, as after a purge of the package. */
	bool unnoted;
};

/* Finds out whether a lokt mount contains `path`, and whether that mount works. Sets the members `point`, `state`, `err`
 * and `allow_other`. If there is no such mount, `path` becomes the mount point. */
void launch_look(struct launch *launch, const char *path);

/* Returns the user's -o and --boot, each after a blank, for a suggested `lokt mount`. The result lasts until str_release(). */
const char *launch_flags_text(const struct launch *launch);

/* Returns the pid of the loktfs server of the running mount at launch::point, or 0 if that process is not visible. */
pid_t launch_server(const struct launch *launch);

/* Returns "state=DIR" for the running mount at `point`, or "" if its server is not visible. The result lasts until str_release(). */
const char *launch_server_state(const char *point);

/* Prepares to start loktfs: sets launch::options, unmounts a dead mount, and creates a missing mount point. If the mount
 * is running already, it only reads that mount's options, and checks that they include those of -o. Returns CODE_OK, or
 * another exit code after a message. */
int launch_prepare(struct launch *launch);

/* Sets launch::options to those of the previous mount, and changes nothing else. Returns CODE_OK, or another exit code after a
 * message, as when the state directory of that mount is absent. */
int launch_recall(struct launch *launch);

/* Runs loktfs with launch::options. Returns CODE_OK, or CODE_ERROR if loktfs fails. */
int launch_run(const struct launch *launch);

/* Returns true if the comma-separated `list` contains the mount option `word`, which is `len` bytes long. */
bool options_have(const char *list, const char *word, size_t len);

/* Returns the state directory in `options`, which begin with "state=". The result lasts until str_release(). */
const char *options_state(const char *options);

#endif
