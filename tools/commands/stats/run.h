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
	RUN_ENDS, /* the number of ways in which a hold ends */
	/* The hold was granted, but its end has not been read from the log, and the status does not show the hold. */
	RUN_GRANTED = RUN_ENDS,
	RUN_OUTCOME, /* the job's command has ended, and other processes keep the hold */
	RUN_HELD,
	RUN_WAITING,
	RUN_REFUSED,
	/* The freeze began, but its end has not been read from the log, and the status does not show the freeze. */
	RUN_FREEZING,
	RUN_FROZEN,
	RUN_THAWED,
};

/* A hold, a wait, a series of refusals or a freeze at a lock. All texts are safe to print, and empty if there is none. */
struct run {
	enum run_state state;
	uint64_t token;
	/* The time of the grant, the first refusal or the freeze, in ms since 1970. For a waiter it is the current time. */
	int64_t at_ms;
	int64_t waited_ms; /* how long the request waited before `at_ms`, or RUN_UNKNOWN */
	/* How long the hold or freeze lasted after `at_ms`, or RUN_UNKNOWN. For refusals it is the time until the last
	 * refusal. */
	int64_t held_ms;
	int64_t expires_ms; /* when a freeze expires, since 1970; 0: unknown */
	uint64_t count;     /* the number of refusals in the series */
	uint32_t outcome;   /* the job's exit code or signal, encoded as in core/base/outcome.h */
	int64_t uid;        /* the user's id; -1: unknown */
	uint32_t pid, take;
	bool shared, group;
	bool lease; /* the hold is a lease; only the log line of the grant says so */
	bool lost;  /* a job's hold was broken, ran out or went with its host, without an outcome */
	bool counted;  /* an earlier log line has already reported this run's failure */
	bool lingered; /* the hold has outlasted its command, or the log lacks its beginning */
	bool spares;   /* the freeze is on a prefix or @all, and skips the names of other teams */
	bool returned; /* the line ends a grant that was given back before any job had it */
	/* The log's word for why a request was refused or a hold was pruned. */
	char reason[RUN_WORD];
	char owner[OWNER_MAX + 1];
	char label[OWNER_MAX + 1]; /* a freeze's label */
	char host[256];            /* the host's name in a cluster; "" on a single host */
	char detail[128];          /* why the lock was frozen */
	/* The lock: a name, a path's spelling, or a group of locks joined by '+'. */
	char names[SPELLING_ROOM];
};

/* Returns the word for a state in JSON. */
const char *run_state_word(enum run_state state);

/* Returns true if the job ended with an exit code other than 0 or by a signal, or has lost its hold. */
bool run_failed(const struct run *run);

/* Returns true if this event is the one that decides its run's result, so that each run counts once. That event is a
 * failure reported before the hold ended, or else the end of the hold. */
bool run_counts(const struct run *run);

/* Returns the time at which a hold ended, since 1970. With RUN_OUTCOME that is the end of its command. */
int64_t run_end_ms(const struct run *run);

/* Returns true for a freeze. */
bool run_is_freeze(const struct run *run);

/* Returns true if the hold, wait or freeze still lasts, as the mount's status shows. */
bool run_is_open(const struct run *run);

/* Writes how a hold ended, in at most nine characters: "exit 7", "signal 15", "expired", "held". */
void run_outcome(char out[RUN_WORD], const struct run *run);

/* Copies the state, the duration and how the hold ended from `later`, a later event of the same hold, into `run`. The
 * other members stay, because only the log line of the grant has some of them. */
void run_update(struct run *run, const struct run *later);

#endif
