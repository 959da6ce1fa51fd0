/* Runs the warden, which is the child of `lokt guard` and the parent of the command (see duty.h). The warden stays for as
 * long as the job needs the lock. The job is the command and its descendants. The warden has its own descriptor of the
 * hold, and when it closes that descriptor depends on how the command ends:
 *
 * - The command exits by itself. The warden closes its descriptor, and watches the hold while descendants have theirs.
 *   It closes the descriptor later in two cases:
 *   - A nested guard --reenter still runs. The warden waits until that guard has ended.
 *   - The job has --max-time, or a deadline of the hold may still turn the outcome into a failure. The warden waits until
 *     it finds no descendant with a descriptor of the hold.
 * - The command is killed by a signal, or exits after a signal that asked it to end. The warden keeps its descriptor
 *   until all descendants have ended. command_note() in warden.c says which signals and exit codes count here.
 * - The command ends, and guard's exit will end the container. The warden kills all descendants, so that the lock is free
 *   before guard returns.
 * - Guard is killed. The warden kills the whole job, and keeps its descriptor until the job has ended.
 *
 * If descendants keep the lock, the warden has the command's outcome logged before guard returns (the early outcome).
 *
 * warden_step() makes all decisions of the warden, without a clock or a system call. warden_loop.c makes the calls. */
#ifndef TOOLS_WARDEN_H
#define TOOLS_WARDEN_H

#include "child.h"
#include "duty.h"
#include "relay.h"

/* The states of the warden's five state machines. A state's prefix names its machine: the command, the job, the hold, the
 * early logging of the outcome, or the guard process. phase_set() in warden.c lists the allowed
 * transitions. */
enum phase {
	COMMAND_RUNS,
	COMMAND_STOPPED,
	/* SIGINT has killed the command. The warden does not know yet whether the signal went to the whole process group,
	 * as with Ctrl-C. */
	COMMAND_IN_DOUBT,
	COMMAND_ENDED,
	JOB_LIVES,  /* the warden has not sent SIGKILL to the job */
	JOB_KILLED, /* the warden repeats SIGKILL until the job has ended */
	/* A process could not be killed, so its parent, such as sudo, got SIGTERM to pass on. */
	JOB_ASKED,
	JOB_IMMUNE, /* the last attempt to kill the job could not signal some of its processes */
	HOLD_KEPT,
	HOLD_TROUBLED, /* a check of the hold has failed, and the warden has sent REPORT_TROUBLE */
	HOLD_LOST,
	EARLY_UNSENT,
	/* Guard must not exit yet, since the warden is asking the daemon to log the command's outcome before the
	 * release. */
	EARLY_AWAITED,
	/* Guard need not wait any longer for the command's outcome to be logged before the release. That is done, is
	 * being retried in the background, or is not needed. */
	EARLY_OVER,
	GUARD_WAITS,  /* guard waits for the warden to report that the command has ended */
	GUARD_KNOWS,  /* guard was told that the command has ended, and may still forward signals */
	GUARD_LEAVES, /* guard exits as soon as the warden closes the socket between them */
	GUARD_GONE,
};

/* The warden's state, which warden_step() reads and updates. Times are milliseconds of CLOCK_BOOTTIME, or NEVER if
 * nothing is due. */
struct warden {
	const struct duty *duty;
	enum phase command, job, hold, early, guard;
	int64_t now_ms;         /* the time of the last event that warden_step() got */
	struct verdict verdict; /* the hold's state and deadlines, as of the last event */
	/* Once the command has ended: its exit code (128+n after signal n), and the signal that killed it or 0. */
	int code, signal;
	unsigned immune;  /* how many processes the last attempt to kill the job could not signal */
	bool cut_short;   /* the job did not end by itself: a signal or --max-time interrupted it */
	bool overtime;    /* --max-time has passed */
	bool interrupted; /* the last SIGINT reached the command's process group, as Ctrl-C does */
	bool last;        /* guard's exit will end the container, and with it the job */
	bool stays;       /* guard was told that the job outlives its command */
	/* The signal that has told the job to stop, or 0. An exit code of 0 is recorded as that signal. */
	int terminated;
	/* `heard` counts the orders with order::terminates. `doubts` counts the SIGTERMs among them whose reach is not known yet.
	 * Each of those has told the job to stop, unless it turns out that only guard got it, and that the command ignores it. */
	unsigned heard, doubts;
	/* The job's outcome, once the warden has queued it for the daemon. OUTCOME_NONE before that, or if a corrected
	 * outcome must be sent. */
	uint32_t outcome;
	int64_t kill_ms; /* when to send the job its next SIGKILL */
	/* When to send SIGSTOP to the job, if SIGTSTP has not stopped its command by then. */
	int64_t stop_ms;
	/* When to check again whether a process of the job still needs the warden to keep the lock. */
	int64_t search_ms;
	/* The current interval between the warden's searches for processes that still need the lock. It is 0 before the
	 * first search, and then doubles up to a limit. */
	int64_t interval_ms;
	/* When guard stops waiting for the job's remaining processes, and may exit. If that exit would end the container,
	 * the warden kills them first. */
	int64_t leave_ms;
	/* A deadline for logging the command's outcome before the release. In the state EARLY_UNSENT the request must be
	 * sent by then. In EARLY_AWAITED the warden stops waiting for the answer then. */
	int64_t early_ms;
	/* Until when the warden ignores that the hold's deadline has passed. After the warden was paused, this leaves
	 * time to check whether the hold still lasts. */
	int64_t catch_up_ms;
};

struct warden_event {
	enum {
		/* Guard or the warden has received a signal, or SIGINT has killed the command. The members `signal`,
		 * `fatal` and `ignored` describe the signal. */
		ON_SIGNAL,
		/* The warden now knows which processes of the job also received a signal, so it can forward the signal to
		 * the others. The members `signal`, `fatal` and `ignored` describe the signal. */
		ON_REACH,
		/* The command has stopped, continued or ended. The member `status` is from waitpid(2). */
		ON_COMMAND,
		/* Guard is about to exit. The member `last` is true if that exit ends guard's container. */
		ON_LEAVING,
		/* Guard has closed its socket to the warden: it has exited or was killed. */
		ON_HANGUP,
		/* Time may have passed, so the warden checks its deadlines. Each turn of its loop has this event. The
		 * member `childless` is true if the warden has no child left. */
		ON_TIME,
		/* Describes the processes that the command has left behind, in the members `childless`, `ended`,
		 * `releasing`, `running` and `trying`. Once the command has ended, this event follows each ON_TIME. */
		ON_LEFTOVERS,
		/* The warden has tried to kill the job (DO_KILL). The member `survivors` has the processes that it could
		 * not signal. */
		ON_KILLED,
		/* The warden has searched the job (DO_SEARCH). The member `found` is true if a process still needs the
		 * warden to keep the lock. */
		ON_SEARCHED,
	} kind;
	struct delivery signal;
	/* True if the signal asks a process to end, as SIGTERM does, and guard was not started with that signal ignored. */
	bool fatal;
	bool ignored; /* for a fatal signal: the command runs, and ignores it */
	int status;
	bool last, found, childless;
	/* `ended` is true if the warden's remaining children are all outside the job, see job_has_ended(). `releasing` is
	 * true if the job was killed, and a nested guard --grace was left to release its lease. */
	bool ended, releasing;
	/* The first request to log the outcome before the release has not returned yet. */
	bool trying;
	/* How many processes of the job still run, if SIGKILL could not reach some (JOB_IMMUNE); else 0. */
	unsigned running;
	struct survivors survivors;
};

struct warden_effect {
	enum {
		/* Sends `sig` to the processes of the job. It skips those that have received it already, which `reach`
		 * names. */
		DO_SIGNAL,
		/* Sends `sig` to the command alone, unless `reach` says that the command has received it already. */
		DO_FORWARD,
		/* Sends SIGTERM to the job, with job_ask_to_end(). */
		DO_TERMINATE,
		/* Sends SIGKILL to the job. If the member `ask` is true, the parent of a process that the warden may not
		 * signal gets SIGTERM instead, since sudo passes that on. If the member `pause` is true, the warden first
		 * stops all other processes of its container, and continues them after the kill. */
		DO_KILL,
		/* Excludes a child of the warden and its descendants from the job if none of them has the hold's
		 * descriptor. They are then not killed. If the member `nested` is true, a nested guard --reenter
		 * counts as having the descriptor. See job_spare(). */
		DO_SPARE,
		/* Searches the job for a process that still needs the lock. A nested guard --reenter always counts. If
		 * the member `lock` is true, so does any process with the hold's descriptor. */
		DO_SEARCH,
		/* Sends `report` to guard, or logs it if guard is gone. The report includes any processes that a
		 * preceding DO_TERMINATE or DO_KILL could not signal. */
		DO_TELL,
		/* Sends `report` to guard like DO_TELL, but only if a preceding DO_TERMINATE or DO_KILL could not signal
		 * some process. */
		DO_WARN,
		/* Wakes the watchdog thread, so that it checks the hold now. */
		DO_CHECK,
		/* Asks the watchdog thread to send the job's `outcome` to the daemon. */
		DO_OUTCOME,
		/* Asks the daemon to log the command's `outcome` now, before the lock is released. */
		DO_EARLY,
		/* Asks the watchdog thread to close the warden's descriptor of the hold. */
		DO_LET_GO,
		/* Sends SIGCONT to guard, which may be stopped. */
		DO_REVIVE,
		/* Closes the socket to guard, and the descriptors that the warden inherited from guard's caller. */
		DO_DETACH,
		/* Ends the warden, once the job's outcome is sent to the daemon. This is always the last effect. */
		DO_EXIT,
	} kind;
	int sig;
	enum reach reach;
	bool ask, pause, lock, nested;
	uint32_t outcome;
	struct report report;
};

struct warden_effects {
	size_t count;
	struct warden_effect list[16];
};

/* Returns the state of a warden whose command has just begun. */
struct warden warden_make(const struct duty *duty);

/* Updates `warden` for an event that happened at `now_ms`, and appends the actions to take to `fx`. The caller carries
 * them all out, and then reports the result of a DO_KILL or DO_SEARCH as a new event. */
void warden_step(struct warden *warden, const struct warden_event *event, int64_t now_ms,
	const struct verdict *verdict, struct warden_effects *fx);

/* warden_deadline() returns when the warden's loop must next wake up, or NEVER. That time ignores the hold's own
 * deadline. warden_watches() returns true if the loop must wake up at the hold's deadline too. */
int64_t warden_deadline(const struct warden *warden);
bool warden_watches(const struct warden *warden);

/* Returns true for a signal that asks a process to end. */
bool signal_asks_to_end(int sig);

/* Does the same, but returns false if guard was started with that signal ignored, as under nohup(1). */
bool signal_is_fatal(int sig);

/* Runs the warden in a newly forked process: starts the command, and watches the job and its hold. `channel` is the
 * socket to guard, on which the warden sends each struct report and receives each struct order. */
_Noreturn void warden_run(const struct duty *duty, struct watchdog *watchdog,
	const struct launch *launch, int channel);

#endif
