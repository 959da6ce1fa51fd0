/* Defines struct duty, which says what `lokt guard` is to do once it has the lock, and the messages between guard and its
 * warden. These processes take part:
 *
 *	guard            the process that the user started: passes signals on, prints, and exits with the command's code
 *	├─ renewer       keeps the lease of --grace in a cluster, or of --under-lease: see renewer.h and sublease.h
 *	├─ courier       forked by guard or the warden after the job: brings the outcome and the last close to a daemon
 *	│                that hangs or was restarted, see courier.h
 *	└─ lokt-warden   in a session of its own: watches the hold, and ends the job if the hold is lost or guard is killed
 *	   ├─ COMMAND    in guard's process group
 *	   └─ witness    in that process group too; shows which signals the command got, see relay.h
 *
 * The job is the command and its descendants. Both guard and the warden have the descriptor of the hold and are
 * subreapers. So either can be killed, and the lock still lasts until the other has ended the job. */
#ifndef TOOLS_DUTY_H
#define TOOLS_DUTY_H

#include <stdbool.h>
#include <stdint.h>

#include "client/hold.h"
#include "job.h"
#include "renewer.h"
#include "watchdog.h"

struct request;

#define CODE_OVERTIME 124 /* guard's exit code after --max-time, as in timeout(1) */
/* The time from SIGTERM to SIGKILL for a job that exceeds its --max-time, unless --kill-after sets another. */
#define KILL_AFTER_MS 10000

enum on_lost { LOST_KILL, LOST_TERM, LOST_WARN };

struct duty {
	const struct mount *mount;
	const struct request *request; /* the request with which guard got the lock */
	struct hold hold;              /* the hold that the job runs under */
	/* The process that renews the lease, if the job runs under one; otherwise its `ttl_ms` is 0. With a lease, the
	 * descriptor in duty::hold is a pipe to this process. */
	struct renewer renewer;
	enum on_lost on_lost;
	/* --kill-after: the time from SIGTERM to SIGKILL, or DURATION_UNSET. */
	int64_t kill_after_ms;
	/* --max-time: how long the job may run after the grant, or DURATION_NONE. */
	int64_t max_time_ms;
	/* --grace: the longest outage of the mount that the job is to survive, or DURATION_UNSET. */
	int64_t grace_ms;
	int64_t granted_ms; /* when the lock was granted, on CLOCK_BOOTTIME */
	bool close;         /* --close: the command does not inherit the hold's descriptor */
	bool under_lease; /* --under-lease was given; without such a lease, guard still takes a hold */
	/* True if guard took no lock itself. The job runs under an ancestor's hold (--reenter), or under an existing
	 * lease (--under-lease). */
	bool reentered;
	/* True if guard is PID 1. It then reaps orphans, and exits on SIGTERM even while it waits for the lock. */
	bool init;
	bool may_hang_up; /* the job has --overdue-after, and a terminal */
	char **argv;      /* the command to run, with its arguments */
	/* True if guard must wait, after the job, until etcd confirms the release. That is so in a cluster, for a hold
	 * that guard has taken itself and has not lost. */
	bool replicated;
};

/* A message from guard to the warden. It passes on a signal, or says that guard is about to exit. */
struct order {
	/* The signal that guard received and passes on to the warden. 0 means instead that guard has passed on its last
	 * signal and is about to exit. */
	int sig;
	pid_t sender;
	/* Guard had been stopped, so the signal may be much older than this message. */
	bool delayed;
	/* True if guard's exit will end its container, and so kill the rest of the job. It is valid only if `sig` is
	 * 0. */
	bool last;
	/* The signal tells the job to stop: it is a SIGTERM from outside the job, or Ctrl-C or a hangup for a job with
	 * --overdue-after. It is false if guard was started with that signal ignored. */
	bool terminates;
};

/* A message from the warden to guard, about the job or its hold. */
struct report {
	enum {
		REPORT_STOPPED, /* the job has stopped after a signal such as SIGTSTP */
		REPORT_TROUBLE, /* a check of the hold has failed, with the errno in report::code */
		REPORT_LOST, /* the hold is lost, and the warden has done what --on-lost asks for */
		/* The job was sent SIGKILL, because it did not end in time after SIGTERM, or because guard or the warden
		 * was killed. */
		REPORT_KILLED,
		REPORT_OVERTIME, /* the job has exceeded --max-time, and was sent SIGTERM */
		/* A signal or --max-time has interrupted the job, but some of its processes still run and keep the
		 * lock. */
		REPORT_KEPT,
		REPORT_ENDED, /* the command has ended; `code` is guard's exit code */
	} kind;
	int code;
	enum hold_state state; /* for REPORT_LOST: how the hold was lost */
	int64_t ttl_ms;        /* for REPORT_LOST: the hold's last known TTL, or 0 */
	/* The processes of the job that the warden could not signal. For REPORT_KEPT, the processes of the job that still
	 * run. */
	struct survivors survivors;
	/* For REPORT_ENDED: the job's outcome as the warden has sent it to the daemon, or OUTCOME_NONE. It is valid only
	 * if no process of the job is left. */
	uint32_t outcome;
	/* For REPORT_ENDED: other processes of the job still run, and the warden stays to watch them. */
	bool stays;
	/* For REPORT_ENDED: SIGINT reached guard's process group, as after Ctrl-C, and killed the command. */
	bool interrupted;
	/* For REPORT_ENDED: the signal that has told the job to stop, or 0; and how many orders with order::terminates the warden
	 * had got by then. */
	int terminated;
	unsigned heard;
	bool unstarted; /* for REPORT_ENDED: the command could not be started */
	bool stuck;     /* for REPORT_ENDED: the daemon does not answer */
};

#endif
