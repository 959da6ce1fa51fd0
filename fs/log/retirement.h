/* Retires the log of a single host that joins a cluster. If nothing in that log is still in force, the log moves into the
 * folder single-host.TIME of the state directory. That folder is then a state directory itself.
 *
 * The file "floor" has a token that is higher than every token in the retired log. The file is written before anything
 * moves, and removed when the cluster's tokens have reached its value. So after a crash the next mount finishes the
 * work. */
#ifndef FS_RETIREMENT_H
#define FS_RETIREMENT_H

#include <stdbool.h>
#include <stdint.h>

#define RETIREMENT_FOLDER 48 /* the size of the name of a folder single-host.TIME */

struct retirement {
	/* The value that the cluster's tokens must reach, to exceed those of the retired single-host log; 0 if there is
	 * none. */
	uint64_t floor;
	/* The folder that this mount has moved the single-host log to; "" if it has moved none. */
	char folder[RETIREMENT_FOLDER];
};

/* What a state directory was like before a start, so that retirement_undo() can take back the join of that start. */
struct join_origin {
	bool member, has_log;
	char folder[RETIREMENT_FOLDER]; /* the newest retired log; "" if there is none */
};

/* Before a host joins a cluster, moves any single-host log in the state directory `state` into a subfolder. The caller
 * has the directory's lock. Returns false after a message if that log still has locks or files, or cannot be read or
 * moved. */
bool retirement_begin(struct retirement *retirement, const char *state, const char *cluster);

/* Completes the retirement of a single-host log by removing the file "floor". Call it once the cluster's tokens have
 * reached retirement::floor. */
void retirement_finish(const struct retirement *retirement, const char *state);

/* Returns what the state directory `state` is like now. The caller has the directory's lock. */
struct join_origin retirement_origin(const char *state);

/* Takes back the first join of a mount that has failed or was cancelled before it served: removes the file "cluster" and the
 * copy of the cluster's log, and moves any single-host log back. Does nothing if the host was a member at `origin`. No server may
 * be running. */
void retirement_undo(const struct join_origin *origin, const char *state);

#endif
