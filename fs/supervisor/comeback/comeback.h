/* Makes sure that a mount comes back with the state directory that served it before, or says that it does not. With another
 * directory the mount is another lock service, and grants every held or frozen lock again. README.md has the rules.
 *
 * This is the only header of the folder that other code includes. A supervisor calls the functions in the order below. */
#ifndef FS_COMEBACK_H
#define FS_COMEBACK_H

#include <limits.h>
#include <stdbool.h>
#include <stdint.h>

#include "fs/carry/log_mark.h"
#include "fs/log/retirement.h"
#include "fs/options/options.h"

/* One mount, from its start to its end. */
struct comeback {
	const struct options *options;
	int below; /* the directory that the mount covers, or -1; the caller opens it before it mounts */
	/* What the state directory was like before this start, so that a failed one can be undone. */
	bool missing;
	char last_point[PATH_MAX];
	int64_t last_ns;
	struct join_origin origin; /* only with cluster= */
};

#define COMEBACK_NO_OPTIONS 3 /* an exit code of comeback_options_print() */

/* Implements `loktfs --options`: prints the options with which to mount this mount point again. The state directory is the
 * given one, or else this machine's last one, or else a new one. If no other options are given, it prints those saved in that
 * directory. Returns 0, COMEBACK_NO_OPTIONS if it has used no saved options, or 1 after a message. */
int comeback_options_print(const struct options *options);

/* Begins a start with `options`, which must outlive `comeback`. Changes nothing. */
void comeback_begin(struct comeback *comeback, const struct options *options);

/* Checks the mount point's past, warns of a change or a loss, and locks the state directory. Nothing may be mounted yet. Returns
 * false after a message if the mount must not start. Sets `lock` to the directory's lock or to -1, in either case. */
bool comeback_claim(struct comeback *comeback, int *lock);

/* Returns true if this start makes the state directory join a cluster for the first time. */
bool comeback_joins(const struct comeback *comeback);

/* Signs the state directory's `lock`, once the kernel has the mount. */
void comeback_mounted(const struct comeback *comeback, int lock);

/* Undoes a start that has locked the state directory, but has never served. That includes a first join of a cluster.
 * No server may be running. */
void comeback_failed(const struct comeback *comeback, int lock);

/* Write the notes when the mount first serves, and once it is gone. `seen` is the log's last line. After the first call,
 * comeback::below no longer keeps any file system from being unmounted. The second call closes it. */
void comeback_serves(struct comeback *comeback, const struct seen *seen);
void comeback_stopped(struct comeback *comeback, const struct seen *seen);

/* Takes the place of all calls before comeback_stopped(), for a supervisor that takes over a running mount. */
void comeback_adopt(struct comeback *comeback, const struct options *options);

#endif
