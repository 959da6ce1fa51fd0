/* One thing that happened at a lock: a run of a job, a wait, a series of refusals, or a freeze. */
#ifndef TOOLS_STATS_RUN_H
#define TOOLS_STATS_RUN_H

#include <stdbool.h>
#include <stdint.h>

#include "base/spelling.h"

#define RUN_UNKNOWN (-1) /* for a duration that the log does not have */
#define RUN_WORD 24      /* room for a reason, and for run_outcome() */

enum run_state {
	RUN_RELEASED,
	RUN_EXPIRED,
	RUN_BROKEN,
	RUN_PRUNED,
	RUN_ENDS,               /* the number of ways in which a hold ends */
	RUN_GRANTED = RUN_ENDS, /* its end has not been read, nor does the status show it */
	RUN_OUTCOME,            /* its command has ended, and other processes keep the hold */
	RUN_HELD,
	RUN_WAITING,
	RUN_REFUSED,
	RUN_FREEZING, /* as RUN_GRANTED, for a freeze */
	RUN_FROZEN,
	RUN_THAWED,
};

/* All texts are safe to print, and empty if there is none. */
struct run {
	enum run_state state;
	uint64_t token;
	int64_t at_ms;     /* since 1970: the grant, first refusal or freeze; for a waiter, now */
	int64_t waited_ms; /* before `at_ms`, or RUN_UNKNOWN */
	int64_t held_ms;   /* after `at_ms`, or RUN_UNKNOWN; for refusals, until the last of them */
	int64_t expires_ms; /* of a freeze, since 1970; 0: unknown */
	uint64_t count;     /* of refusals */
	uint32_t outcome;   /* see core/base/outcome.h */
	int64_t uid;        /* -1: unknown */
	uint32_t pid, take;
	bool shared, group;
	bool lease; /* only the line of the grant says so */
	bool lost;  /* a job's hold was broken, ran out or went with its host, without an outcome */
	bool counted;  /* an earlier line has reported this failure */
	bool lingered; /* the hold has outlasted its command, or the log lacks its beginning */
	bool spares;   /* a wide freeze skips the names of other teams */
	bool returned; /* the line ends a grant that was given back before any job had it */
	char reason[RUN_WORD]; /* of a refusal or a prune */
	char owner[OWNER_MAX + 1];
	char label[OWNER_MAX + 1]; /* of a freeze */
	char host[256];            /* only in a cluster */
	char detail[128];          /* why the lock was frozen */
	char names[SPELLING_ROOM]; /* a name, a path's spelling, or a group joined by '+' */
};

/* Returns the word for a state in JSON. */
const char *run_state_word(enum run_state state);

/* Returns true if the job ended with an exit code other than 0 or by a signal, or has lost its hold. */
bool run_failed(const struct run *run);

/* Returns true if this report decides how a run went: an early failure, or else the end of its hold. */
bool run_counts(const struct run *run);

/* Returns the time at which a hold ended, since 1970. With RUN_OUTCOME that is the end of its command. */
int64_t run_end_ms(const struct run *run);

/* Returns true for a freeze. */
bool run_is_freeze(const struct run *run);

/* Returns true if it continues at the time of the report. */
bool run_is_open(const struct run *run);

/* Writes how a hold ended, in at most nine characters: "exit 7", "signal 15", "expired", "held". */
void run_outcome(char out[RUN_WORD], const struct run *run);

/* Updates a run by a later report of it, which may lack what only the grant's line has. */
void run_update(struct run *run, const struct run *later);

#endif
