/* Starts loktfs for `lokt mount`. It reuses the options of the previous mount at the same mount point. */
#ifndef TOOLS_LAUNCH_H
#define TOOLS_LAUNCH_H

#include <limits.h>
#include <stdbool.h>
#include <sys/types.h>

#define LAUNCH_OPTIONS (10 * PATH_MAX)

enum point_state {
	POINT_EMPTY, /* nothing of Lokt is mounted there */
	POINT_DEAD,  /* its daemon is gone */
	POINT_SERVING,
	POINT_FAILING, /* it answers with another error */
};

struct launch {
	char point[PATH_MAX]; /* absolute */
	const char *wanted;   /* the value of -o, or NULL */
	enum point_state state;
	int err;          /* of a failing mount */
	bool allow_other; /* of the mount that is there */
	char options
		[LAUNCH_OPTIONS]; /* as -o takes them, with state= first; set by launch_prepare() */
	bool known;               /* that has found them for a new mount */
};

/* Looks at `path`, or at the mount that it lies in, and sets all members before `options` but `wanted`. */
void launch_look(struct launch *launch, const char *path);

/* Returns the server's pid for a mount that serves. Returns 0 if it is not visible. */
pid_t launch_server(const struct launch *launch);

/* Sets launch::options. It clears a dead mount, and creates a missing mount point. A mount that serves keeps its options, and
 * must have the wanted ones. Returns an exit code, after a message unless it is CODE_OK. */
int launch_prepare(struct launch *launch);

/* Runs loktfs with those options. Returns an exit code likewise. */
int launch_run(const struct launch *launch);

/* Returns true if the list has the option of `len` bytes at `word`. */
bool options_have(const char *list, const char *word, size_t len);

#endif
