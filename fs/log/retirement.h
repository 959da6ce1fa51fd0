/* The log of a single host that joins a cluster. If nothing in it is live, it moves into the folder single-host.TIME of the
 * state directory, which is then a state directory itself.
 *
 * The file "floor" has a token above all of that log. It is written before anything moves, and removed when the cluster's tokens
 * have reached it. So a mount after a crash finishes the work. */
#ifndef FS_RETIREMENT_H
#define FS_RETIREMENT_H

#include <stdbool.h>
#include <stdint.h>

struct retirement {
	uint64_t floor;  /* 0: the cluster owes no tokens */
	char folder[48]; /* that this mount has moved the log to; "": none */
};

/* Retires the log in the locked directory `state`, if it has that of a single host. Returns false after a message. */
bool retirement_begin(struct retirement *retirement, const char *state, const char *cluster);

/* Ends it once the cluster's tokens are at the floor. */
void retirement_finish(const struct retirement *retirement, const char *state);

/* Puts the log back after a mount that has failed before it heard of the cluster. */
void retirement_undo(const struct retirement *retirement, const char *state);

#endif
