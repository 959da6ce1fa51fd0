/* The warden: the parent of guard's command, see duty.h. It stays for as long as the job needs the lock.
 *
 *	the command ends                      the warden
 *	by itself                             closes its descriptor, and watches the hold while descendants have theirs
 *	  beside a guard --reenter            does so once that guard has ended
 *	  before its --max-time, or if the    does so once no descendant is seen to have one, since the outcome may still change
 *	  hold has a deadline
 *	by a signal, or after one to end it   keeps its descriptor until all descendants have ended
 *	and the container ends with guard     kills all descendants, so that the lock is free before guard returns
 *	because guard is killed               kills all descendants, and keeps its descriptor until they have ended
 *
 * If the rest of the job keeps the lock, the warden has the command's outcome logged before guard returns, see early.h.
 *
 * warden_step() makes all its decisions, without a clock or a system call. warden_loop.c makes the calls. */
#ifndef TOOLS_WARDEN_H
#define TOOLS_WARDEN_H

#include "child.h"
#include "duty.h"
#include "relay.h"

/* The states of the command, the job, the hold, the early outcome and guard. phase_set() in warden.c has the table of their transitions. */
enum phase {
	COMMAND_RUNS,
	COMMAND_STOPPED,
	COMMAND_IN_DOUBT, /* it has died of SIGINT, which its group may have had too */
	COMMAND_ENDED,
	JOB_LIVES,  /* it has had no SIGKILL */
	JOB_KILLED, /* it gets SIGKILL again and again */
	JOB_ASKED,  /* the last one left out a parent such as sudo */
	JOB_IMMUNE, /* the last one could not be sent to some processes */
	HOLD_KEPT,
	HOLD_TROUBLED, /* a check has failed, and guard was told */
	HOLD_LOST,
	EARLY_UNSENT,
	EARLY_AWAITED, /* guard does not return yet */
	EARLY_OVER,    /* it is logged, is being retried, or is not to be sent */
	GUARD_WAITS,   /* for REPORT_ENDED */
	GUARD_KNOWS,   /* it still forwards its last signals */
	GUARD_LEAVES,  /* it exits as soon as the warden closes the channel */
	GUARD_GONE,
};

/* Times are milliseconds of CLOCK_BOOTTIME, or NEVER. */
struct warden {
	const struct duty *duty;
	enum phase command, job, hold, early, guard;
	int64_t now_ms;         /* of the last event */
	struct verdict verdict; /* likewise */
	int code, signal;       /* of a command that has ended; the signal that killed it, or 0 */
	unsigned immune;        /* how many processes make the job JOB_IMMUNE */
	bool cut_short;         /* a fatal signal or --max-time has interrupted the job */
	bool overtime;          /* --max-time has passed */
	bool interrupted;       /* the last SIGINT has reached the command's group */
	bool last;              /* the container ends with guard */
	uint32_t outcome;       /* that is on its way, or OUTCOME_NONE */
	int64_t kill_ms;        /* when to send the next SIGKILL */
	int64_t stop_ms;        /* when to follow SIGTSTP with SIGSTOP */
	int64_t search_ms; /* when to search again whether the job needs the warden's descriptor */
	int64_t interval_ms; /* between that search and the one before it */
	int64_t leave_ms;    /* when guard stops waiting for the rest of the job */
	int64_t early_ms; /* when to send the early outcome, and then when to stop waiting for it */
	int64_t catch_up_ms; /* until when the watchdog may confirm the hold after a pause */
};

struct warden_event {
	enum {
		ON_SIGNAL,  /* signal, fatal: guard or the warden has received it */
		ON_REACH,   /* signal, fatal: it is known who else has */
		ON_COMMAND, /* status: of waitpid(2) */
		ON_LEAVING, /* last: guard is about to exit */
		ON_HANGUP,  /* guard has closed the channel */
		ON_TIME,    /* childless: once in each turn */
		ON_LEFTOVERS, /* childless, ended, releasing, running, trying: after it, without a command */
		ON_KILLED,   /* survivors: of DO_KILL */
		ON_SEARCHED, /* found: by DO_SEARCH */
	} kind;
	struct delivery signal;
	bool fatal; /* the signal asks to end, and guard's caller does not ignore it */
	int status;
	bool last, found, childless;
	bool ended, releasing; /* as job_has_ended() and job::release_ms say */
	bool trying;           /* as early::trying */
	unsigned running;      /* processes of a JOB_IMMUNE */
	struct survivors survivors;
};

struct warden_effect {
	enum {
		DO_SIGNAL,    /* sig, reach: send it to the processes of the job that lack it */
		DO_FORWARD,   /* sig, reach: the same for the command alone */
		DO_TERMINATE, /* job_ask_to_end() */
		DO_KILL,      /* ask, pause: job_kill(), while the whole container pauses */
		DO_SPARE,     /* take the processes without the hold's descriptor out of the job */
		DO_SEARCH,    /* lock: for a guard --reenter, and for the hold's descriptor too */
		DO_TELL,      /* report: with the survivors of this step's signals */
		DO_WARN,      /* the same, if there are survivors */
		DO_CHECK,     /* have the watchdog check the hold now */
		DO_OUTCOME,   /* outcome: report it */
		DO_EARLY,     /* outcome: early_start() */
		DO_LET_GO,    /* close the hold's descriptor */
		DO_REVIVE,    /* continue guard */
		DO_DETACH,    /* close the channel, and all that guard's caller passed on */
		DO_EXIT,      /* once the outcome is reported; it is the last effect */
	} kind;
	int sig;
	enum reach reach;
	bool ask, pause, lock;
	uint32_t outcome;
	struct report report;
};

struct warden_effects {
	size_t count;
	struct warden_effect list[16];
};

/* Returns the state of a warden whose command has just begun. */
struct warden warden_make(const struct duty *duty);

/* Handles an event at that time, and adds the effects to `fx`. Their results come back as events, after the last effect. */
void warden_step(struct warden *warden, const struct warden_event *event, int64_t now_ms,
	const struct verdict *verdict, struct warden_effects *fx);

/* Returns when the next turn is due. verdict::deadline_ms is due as well, if warden_watches() is true. */
int64_t warden_deadline(const struct warden *warden);
bool warden_watches(const struct warden *warden);

/* Returns true for a signal that asks a process to end. */
bool signal_asks_to_end(int sig);

/* Becomes the warden, in a new process. `channel` takes each struct report, and brings each struct order. */
_Noreturn void warden_run(const struct duty *duty, struct watchdog *watchdog,
	const struct launch *launch, int channel);

#endif
