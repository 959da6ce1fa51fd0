/* State and functions shared by the three source files of the warden, the process that monitors the command and its
 * hold. warden.c calls the other two files, and warden_signals.c calls warden_ending.c.
 *
 * Guard is the lokt guard process, the warden's parent. The hold is the lock that guard was granted. The job is the
 * command and its descendants. The witness is a dummy process that gets the same signals as the command. */
#ifndef TOOLS_WARDEN_PARTS_H
#define TOOLS_WARDEN_PARTS_H

#include "duty.h"
#include "relay.h"

/* Times are milliseconds of CLOCK_BOOTTIME. */
struct warden {
	const struct duty *duty;
	struct watchdog *watchdog;
	struct job job;
	struct relay relay;
	int channel, signals; /* socket to guard (-1 once guard is gone); the warden's signalfd */
	pid_t group;          /* guard's process group */
	enum {
		GUARD_WAITS,  /* guard waits for REPORT_ENDED */
		GUARD_KNOWS,  /* REPORT_ENDED was sent; guard still forwards its last signals */
		GUARD_LEAVES, /* guard exits as soon as the warden closes the socket */
		GUARD_GONE,
	} parting;
	int code;          /* the command's exit code, once the command has ended */
	int signal;        /* the signal that killed the command, or 0 */
	bool reported;     /* outcome_report() has run */
	bool stopped;      /* the command is stopped by a signal */
	bool childless;    /* every process of the job has ended */
	bool cut_short;    /* a fatal signal or --max-time has interrupted the job */
	bool interrupted;  /* the last SIGINT has reached the command's group */
	bool by_interrupt; /* the command has died of SIGINT */
	bool in_doubt;     /* SIGINT killed the command; unknown yet if the group got it too */
	bool overtime;     /* REPORT_OVERTIME was sent */
	bool troubled;     /* REPORT_TROUBLE was sent */
	bool lost;         /* REPORT_LOST was sent */
	bool killed;       /* the job was sent SIGKILL at least once */
	bool asked;        /* the last SIGKILL left out a parent such as sudo, see job_kill() */
	bool last;         /* the container ends with guard */
	unsigned immune;   /* number of processes that the last SIGKILL could not be sent to */
	int64_t kill_ms;   /* when to send the next SIGKILL to the job, or NEVER */
	int64_t leave_ms;  /* when guard stops waiting for leftover processes, or NEVER */
	/* When to check again whether the warden must keep its descriptor, or NEVER. */
	int64_t lend_ms;
	int64_t stop_ms; /* when to follow SIGTSTP with SIGSTOP, or NEVER */
};

/* Sends a report to guard. If guard is gone, prints the report and writes it to the system log instead. */
void warden_tell(const struct warden *warden, struct report report);

/* Excludes from the job the leftover processes that lack the hold's descriptor, so that the warden does not signal
 * them. Does nothing unless the command has ended by itself. */
void bystanders_spare(struct warden *warden);

/* Sends SIGKILL to the whole job, and schedules another SIGKILL through ending_run(). Returns the processes that
 * could not be signalled. */
struct survivors job_finish(struct warden *warden);

/* Handles the loss of the hold as --on-lost says (kill, term or warn), and reports the loss to guard. */
void hold_lost(struct warden *warden, enum fate fate);

/* Returns the time at which ending_run() must next be called, or NEVER. */
int64_t ending_due_ms(const struct warden *warden);

/* Sends SIGTERM to a job that has exceeded --max-time, and sends any scheduled SIGKILL that is due. */
void ending_run(struct warden *warden);

/* Returns the code with which guard should exit. Valid once the command has ended. */
int exit_code(const struct warden *warden);

/* Returns true if --max-time may still end a process that keeps the lock, and so change the outcome. */
bool outcome_is_open(const struct warden *warden);

/* Starts to report the command's exit code or signal to the daemon, once and without waiting. Until --max-time has passed,
 * only a `final` call does so. */
void outcome_report(struct warden *warden, bool final);

/* Waits until the daemon has received the report of outcome_report(). If the daemon hangs, the wait ends when guard
 * exits, or after a timeout if guard is already gone. A new process then waits for the daemon, as for one that is down. */
void outcome_await(const struct warden *warden);

/* Returns true if the warden has no process left to wait for or to kill. Valid once the command has ended. */
bool ending_is_done(const struct warden *warden);

/* Records a signal that guard, the warden or the command received. signals_run() forwards the signal later. */
void signal_hear(struct warden *warden, struct order order, enum recipient recipient);

/* Reads the warden's signals, reaps its children, and forwards each signal whose other recipients are now known. */
void signals_run(struct warden *warden);

#endif
