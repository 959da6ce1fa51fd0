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
