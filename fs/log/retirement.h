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

struct retirement {
	/* The value that the cluster's tokens must reach, to exceed those of the retired single-host log; 0 if there is
	 * none. */
	uint64_t floor;
	/* The folder that this mount has moved the single-host log to; "" if it has moved none. */
	char folder[48];
};

/* Before a host joins a cluster, moves any single-host log in the state directory `state` into a subfolder. The caller
 * has the directory's lock. Returns false after a message if that log still has locks or files, or cannot be read or
 * moved. */
bool retirement_begin(struct retirement *retirement, const char *state, const char *cluster);

/* Completes the retirement of a single-host log by removing the file "floor". Call it once the cluster's tokens have
 * reached retirement::floor. */
void retirement_finish(const struct retirement *retirement, const char *state);

/* Moves the single-host log back to where retirement_begin() found it. This is for a mount that has failed before it
 * reached the cluster. */
void retirement_undo(const struct retirement *retirement, const char *state);

#endif
