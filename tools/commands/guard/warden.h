/* The warden is the child of `lokt guard` and the parent of the command, see duty.h. It stays for as long as the job needs
 * the lock. The job is the command and its descendants. The warden has its own descriptor of the hold, and what it does with
 * that descriptor depends on how the command ends:
 *
 * - The command exits by itself. The warden closes its descriptor, and watches the hold while descendants have theirs.
 *   It closes the descriptor later in two cases:
 *   - A nested guard --reenter still runs. The warden waits until that guard has ended.
 *   - --max-time or a deadline of the hold may still turn the outcome into a failure. The warden waits until it finds no
 *     descendant with a descriptor of the hold.
 * - The command is killed by a signal, or exits after a signal that asked it to end. The warden keeps its descriptor
 *   until all descendants have ended. command_note() in warden.c says which signals and exit codes count here.
 * - The command ends, and guard's exit will end the container. The warden kills all descendants, so that the lock is free
 *   before guard returns.
 * - Guard is killed. The warden kills the whole job, and keeps its descriptor until the job has ended.
 *
 * If descendants keep the lock, the warden has the command's outcome logged before guard returns, see early.h.
 *
 * warden_step() makes all decisions of the warden, without a clock or a system call. warden_loop.c makes the calls. */
#ifndef TOOLS_WARDEN_H
#define TOOLS_WARDEN_H

#include "child.h"
#include "duty.h"
#include "relay.h"

/* The states of the warden's five state machines, which the prefixes name: the command, the job, the hold, the early
 * outcome (see early.h) and the guard process. phase_set() in warden.c lists the allowed transitions. */
enum phase {
	COMMAND_RUNS,
	COMMAND_STOPPED,
	/* SIGINT has killed the command. The warden does not know yet whether the whole process group got that signal. */
	COMMAND_IN_DOUBT,
	COMMAND_ENDED,
	JOB_LIVES,  /* the warden has not sent SIGKILL to the job */
	JOB_KILLED, /* the warden repeats SIGKILL until the job has ended */
	JOB_ASKED,  /* the last round of SIGKILL sent SIGTERM instead to a parent such as sudo */
	JOB_IMMUNE, /* the last round of SIGKILL could not signal some processes of the job */
	HOLD_KEPT,
	HOLD_TROUBLED, /* a check of the hold has failed, and the warden has sent REPORT_TROUBLE */
	HOLD_LOST,
	EARLY_UNSENT,
	EARLY_AWAITED, /* the early outcome is being sent, and guard must not return yet */
	/* Guard need not wait for the early outcome. It is logged, is being retried, or is not to be sent. */
	EARLY_OVER,
	GUARD_WAITS,  /* guard waits for REPORT_ENDED */
	GUARD_KNOWS,  /* guard was sent REPORT_ENDED, and may still forward its last signals */
	GUARD_LEAVES, /* guard exits as soon as the warden closes the socket between them */
	GUARD_GONE,
};

/* The state on which warden_step() decides. Its times are milliseconds of CLOCK_BOOTTIME, or NEVER if nothing is due. */
struct warden {
	const struct duty *duty;
	enum phase command, job, hold, early, guard;
	int64_t now_ms;         /* the time of the last event that warden_step() got */
	struct verdict verdict; /* what the watchdog knew of the hold at the last event */
	/* Once the command has ended: its exit code (128+n after signal n), and the signal that killed it or 0. */
	int code, signal;
	unsigned immune;  /* how many processes the last round of SIGKILL could not signal */
	bool cut_short;   /* the job did not end by itself: a signal or --max-time interrupted it */
	bool overtime;    /* --max-time has passed */
	bool interrupted; /* the last SIGINT reached the command's process group, as Ctrl-C does */
	bool last;        /* guard's exit will end the container, and with it the job */
	/* The outcome that the warden has handed to the watchdog. OUTCOME_NONE if there is none yet, or if it must be
	 * reported again. */
	uint32_t outcome;
	int64_t kill_ms; /* when to send the job its next SIGKILL */
	/* When to send SIGSTOP to a job whose command has not stopped for SIGTSTP. */
	int64_t stop_ms;
	/* When to search the job again for a process that needs the warden to keep its descriptor of the hold. */
	int64_t search_ms;
	/* The delay before the search at `search_ms`. It doubles with each search, up to a limit, and is 0 before the
	 * first. */
	int64_t interval_ms;
	/* When guard may exit although processes of the job still run. If guard's exit ends the container, the warden
	 * first kills them at this time. */
	int64_t leave_ms;
	/* In EARLY_UNSENT, the latest time to send the early outcome. In EARLY_AWAITED, when to stop waiting for the
	 * daemon's answer. */
	int64_t early_ms;
	/* Until when the warden overlooks a passed deadline of the hold, so that the watchdog can confirm the hold after
	 * a pause. */
	int64_t catch_up_ms;
};

struct warden_event {
	enum {
		/* Guard or the warden has received a signal, or SIGINT has killed the command. Uses `signal` and `fatal`. */
		ON_SIGNAL,
		/* The relay has found out which processes of the job got a signal directly. Uses `signal` and `fatal`. */
		ON_REACH,
		/* The command has stopped, continued or ended. `status` is from waitpid(2). */
		ON_COMMAND,
		/* Guard is about to exit. `last` is true if that ends the container. */
		ON_LEAVING,
		/* Guard has closed its socket to the warden: it has exited or was killed. */
		ON_HANGUP,
		/* Sent once in each turn of the warden's loop, to act on deadlines. `childless` is true if the warden has
		 * no child left. */
		ON_TIME,
		/* Follows each ON_TIME once the command has ended, and describes the rest of the job. Uses `childless`,
		 * `ended`, `releasing`, `running` and `trying`. */
		ON_LEFTOVERS,
		/* The result of DO_KILL. `survivors` are the processes that SIGKILL could not reach. */
		ON_KILLED,
		/* The result of DO_SEARCH. `found` is true if a process needs the warden to keep its descriptor. */
		ON_SEARCHED,
	} kind;
	struct delivery signal;
	/* True if the signal asks a process to end, as SIGTERM does, and guard was not started with that signal ignored. */
	bool fatal;
	int status;
	bool last, found, childless;
	/* `ended` is the result of job_has_ended(). `releasing` is true if job_kill() has spared the renewer of a nested
	 * guard, so that it can release its lease. */
	bool ended, releasing;
	bool trying;      /* the first attempt to send the early outcome has not returned yet */
	unsigned running; /* in JOB_IMMUNE, how many processes of the job still run; else 0 */
	struct survivors survivors;
};

struct warden_effect {
	enum {
		/* Sends `sig` to each process of the job, except those that have had it according to `reach`. */
		DO_SIGNAL,
		/* Sends `sig` to the command alone, unless the command has had it according to `reach`. */
		DO_FORWARD,
		/* Sends SIGTERM to the job, with job_ask_to_end(). */
		DO_TERMINATE,
		/* Kills the job with job_kill(), and passes `ask` to that call. With `pause`, all other processes of the
		 * container are stopped during the call. */
		DO_KILL,
		/* Takes the processes that lack the hold's descriptor out of the job, so that they are not killed. See
		 * job_spare(). */
		DO_SPARE,
		/* Searches the job for a nested guard --reenter. With `lock`, also for any process that has the hold's
		 * descriptor. */
		DO_SEARCH,
		/* Sends `report` to guard, or logs it if guard is gone. Adds the processes that this step's SIGTERM or
		 * SIGKILL could not reach. */
		DO_TELL,
		/* Sends `report` as DO_TELL does, but only if this step's SIGTERM or SIGKILL could not reach some
		 * process. */
		DO_WARN,
		/* Has the watchdog check the hold now. */
		DO_CHECK,
		/* Has the watchdog report `outcome` as the outcome of the hold. */
		DO_OUTCOME,
		/* Has `outcome` logged now, before the hold ends, with early_start(). */
		DO_EARLY,
		/* Has the watchdog close the warden's descriptor of the hold. */
		DO_LET_GO,
		/* Sends SIGCONT to guard, which may be stopped. */
		DO_REVIVE,
		/* Closes the socket to guard, and the descriptors that the warden inherited from guard's caller. */
		DO_DETACH,
		/* Ends the warden once the outcome is reported. No effect follows this one. */
		DO_EXIT,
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

/* Updates `warden` for an event that happened at `now_ms`, and appends the actions to take to `fx`. The caller carries
 * out all of them, and then passes their results back as the events ON_KILLED and ON_SEARCHED. */
void warden_step(struct warden *warden, const struct warden_event *event, int64_t now_ms,
	const struct verdict *verdict, struct warden_effects *fx);

/* warden_deadline() returns the time at which the warden's loop must next wake up, or NEVER. warden_watches() returns
 * true if the loop must also wake up at the hold's deadline, verdict::deadline_ms. */
int64_t warden_deadline(const struct warden *warden);
bool warden_watches(const struct warden *warden);

/* Returns true for a signal that asks a process to end. */
bool signal_asks_to_end(int sig);

/* Runs the warden in a newly forked process: starts the command, and watches the job and its hold. `channel` is the
 * socket to guard, on which the warden sends each struct report and receives each struct order. */
_Noreturn void warden_run(const struct duty *duty, struct watchdog *watchdog,
	const struct launch *launch, int channel);

#endif
