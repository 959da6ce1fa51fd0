/* Defines struct run, which describes one thing that happened at a lock: a hold, a wait, a series of refusals, or a
 * freeze. */
#ifndef TOOLS_VIEW_RUN_H
#define TOOLS_VIEW_RUN_H

#include <stdbool.h>
#include <stdint.h>

#include "base/spelling.h"
#include "core/base/run_result.h"
#include "core/base/spec.h"

#define RUN_UNKNOWN (-1) /* stands for a duration that the audit log does not give */
#define RUN_WORD 24      /* buffer size for run::reason and for the text of run_outcome() */

enum run_state {
	RUN_RELEASED,
	RUN_EXPIRED,
	RUN_BROKEN,
	RUN_PRUNED,
	RUN_ENDS, /* not a state: the number of states above, which all end a hold */
	/* The audit log has the grant, but no end of the hold has been read so far. Unlike RUN_HELD, this state does not
	 * come from status.json, so the hold may be over. */
	RUN_GRANTED = RUN_ENDS,
	RUN_OUTCOME, /* the job's command has ended, but other processes still hold the lock */
	RUN_HELD,
	RUN_WAITING,
	RUN_REFUSED,
	/* The audit log has the start of a freeze, but no end has been read so far. Unlike RUN_FROZEN, this state does
	 * not come from status.json, so the freeze may be over. */
	RUN_FREEZING,
	RUN_FROZEN,
	RUN_THAWED,
};

/* A hold, a wait, a series of refusals or a freeze at a lock. Its strings are safe to print, and "" if they do not apply. */
struct run {
	enum run_state state;
	uint64_t token;
	/* When the lock was granted, first refused or frozen, in ms since 1970. For a request that still waits, this is
	 * the current time. */
	int64_t at_ms;
	int64_t waited_ms; /* how long the request waited before `at_ms`, or RUN_UNKNOWN */
	/* How long the hold or freeze lasted, or RUN_UNKNOWN. For a series of refusals, the time from the first to the
	 * last. */
	int64_t held_ms;
	int64_t expires_ms; /* when a freeze expires, in ms since 1970; 0: unknown */
	uint64_t count;     /* how many requests were refused in this series */
	uint32_t outcome;   /* the job's exit code or signal, encoded as in core/base/outcome.h */
	int64_t uid;        /* the user's id; -1: unknown */
	uint32_t pid, take;
	bool shared, group;
	bool lease; /* true if the hold is a lease; the log says so only at the grant */
	/* True if the job lost its lock before it reported an exit code: the hold was broken, it expired, or its host
	 * went down. In the state RUN_HELD, the run's host has rebooted, and only its lease is left. */
	bool lost;
	bool counted; /* true if an earlier log line has already reported this run's failure */
	/* True if the job's command may have ended before its hold did. Either the audit log shows that, or the log no
	 * longer has the grant. */
	bool lingered;
	bool grant_unread; /* true if the hold's grant is not in the part of the log that was read */
	/* True if this is a freeze of many locks (a prefix or @all) that skips the locks which are declared for other
	 * teams. */
	bool spares;
	bool returned; /* true if the grant was undone because the requester never learned of it */
	/* The `reason` in the audit log: why a request was refused, or how a holder ended without releasing its lock. */
	char reason[RUN_WORD];
	char owner[OWNER_MAX + 1];
	char label[OWNER_MAX + 1]; /* for a freeze: the label that it was given with --label */
	char host[256];            /* the host's name in a cluster; "" on a single host */
	char detail[128];          /* why the lock was frozen */
	/* The lock's name, or the path of its lock file, or the names of a group of locks joined by '+'. */
	char names[SPELLING_ROOM];
	/* The names whose lock this hold or request only uses, joined by '+'. It is no run of their watched jobs. The log
	 * does not say this at the grant. */
	char no_run_of[SPEC_MAX + 1];
};

/* Returns the name of a state for the JSON output, such as "released". */
const char *run_state_word(enum run_state state);

/* Returns whether the run has succeeded or failed. A run that is still in progress is RUN_UNTOLD. */
enum run_result run_result(const struct run *run);

/* Returns true if `run` is the event by which a job's run is counted as a success or a failure. Each run has one such
 * event. That is the end of its hold, unless it is known earlier that the run has failed. */
bool run_counts(const struct run *run);

/* Returns true if `run` only uses the lock `name`, and is no run of the job that its user watches there. */
bool run_is_visitor(const struct run *run, const char *name);

/* Returns when a hold ended, in ms since 1970. In the state RUN_OUTCOME, returns when the job's command ended. */
int64_t run_end_ms(const struct run *run);

/* Returns true if `run` describes a freeze, whether or not the freeze has ended. */
bool run_is_freeze(const struct run *run);

/* Returns true if `run` is a hold, a wait or a freeze that is still in progress according to status.json. */
bool run_is_open(const struct run *run);

/* Returns true if `run` is lost, but still has the lock. Nobody knows when its job ended. */
bool run_is_abandoned(const struct run *run);

/* Writes the result of a hold to `out`, in at most nine characters, such as "exit 7", "signal 15", "expired" or "held". */
void run_outcome(char out[RUN_WORD], const struct run *run);

/* Updates `run` from `later`, a later event of the same hold. It copies the state, the duration and how the hold ended.
 * The other members are kept, because a later event lacks some of them. */
void run_update(struct run *run, const struct run *later);

#endif
