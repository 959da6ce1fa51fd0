/* Chooses the directory in which the mosaic or the playground keeps its files. */
#ifndef TOOLS_DEMO_DIR_H
#define TOOLS_DEMO_DIR_H

#include <limits.h>
#include <stdbool.h>
#include <sys/types.h>

/* What a demo needs of its directory. */
struct demo_needs {
	const char *name; /* "mosaic" or "playground" */
	off_t largest;    /* the size of its largest file, in bytes */
	bool mounts;      /* true if it mounts a lock service there */
};

/* Writes the directory to `out`. That is `flag` unless it is NULL, or else demo/NAME below $LOKT_ROOT or .lokt. If the current
 * directory cannot hold the demo, .lokt is the one in the user's home. The demo's directory is not created. */
void demo_dir_choose(char out[PATH_MAX], const char *flag, const struct demo_needs *needs);

/* Returns false, after a message, if `dir` is in a part of a Lokt mount that cannot hold the demo. */
bool demo_dir_accept(const char *dir, const struct demo_needs *needs);

#endif
