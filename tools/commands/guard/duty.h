/* What `lokt guard` is to do once it has the lock (struct duty), and the messages between guard and its warden.
 *
 *	guard            the process that the user started: passes signals on, prints, and exits with the command's code
 *	├─ renewer       keeps the lease of --grace in a cluster, or of --under-lease: see renewer.h and sublease.h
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
/* The default of --kill-after for a job that has reached its --max-time. */
#define KILL_AFTER_MS 10000

enum on_lost { LOST_KILL, LOST_TERM, LOST_WARN };

struct duty {
	const struct mount *mount;
	const struct request *request; /* the request with which guard got the lock */
	struct hold hold;              /* the hold that the job runs under */
	/* The process that renews the job's lease. It is in use if its `ttl_ms` is not 0. `hold` then stands for that
	 * lease, and the hold's descriptor is a pipe to the renewer. */
	struct renewer renewer;
	enum on_lost on_lost;
	int64_t kill_after_ms; /* --kill-after: from SIGTERM to SIGKILL, or DURATION_UNSET */
	/* --max-time: from the grant to the end of the job, or DURATION_NONE. */
	int64_t max_time_ms;
	int64_t grace_ms;   /* --grace: the outage that the job may survive, or DURATION_UNSET */
	int64_t granted_ms; /* when the lock was granted, on CLOCK_BOOTTIME */
	bool close;         /* --close: the command does not inherit the hold's descriptor */
	/* True if guard took no lock itself. The job runs under an ancestor's hold (--reenter), or under an existing
	 * lease (--under-lease). */
	bool reentered;
	bool init;   /* guard is PID 1 */
	char **argv; /* the command */
	/* True if the hold is guard's own, is in a cluster, and is not lost. supervise_run() then releases the hold, and
	 * waits until etcd confirms the release. */
	bool replicated;
};

/* A message from guard to the warden. It passes on a signal, or says that guard is about to exit. */
struct order {
	/* The signal that guard received. 0 means that guard has read REPORT_ENDED, has passed on all signals up to then,
	 * and is about to exit. */
	int sig;
	pid_t sender;
	bool delayed; /* guard was stopped, so the signal may have been pending for long */
	/* Only if `sig` is 0: true if guard's exit ends the container, which would kill the rest of the job. */
	bool last;
};

/* A message from the warden to guard, about the job or its hold. */
struct report {
	enum {
		REPORT_STOPPED, /* the job has stopped after a signal such as SIGTSTP */
		REPORT_TROUBLE, /* the hold cannot be checked; `code` is the errno */
		REPORT_LOST,    /* the hold is lost, and duty::on_lost was carried out */
		/* The warden has sent SIGKILL to the job: its time to end after SIGTERM was over, or guard was
		 * killed. Guard makes this report itself if the warden dies. */
		REPORT_KILLED,
		REPORT_OVERTIME, /* duty::max_time_ms is over, and the job was sent SIGTERM */
		/* The job was cut short by a signal or --max-time, and its remaining processes still keep the lock. */
		REPORT_KEPT,
		REPORT_ENDED, /* the command has ended; `code` is guard's exit code */
	} kind;
	int code;
	enum hold_state state; /* for REPORT_LOST: how the hold was lost */
	int64_t ttl_ms;        /* for REPORT_LOST: the hold's last known TTL, or 0 */
	/* The processes that the warden's SIGTERM or SIGKILL could not reach. For REPORT_KEPT, the processes that still
	 * run. */
	struct survivors survivors;
	/* For REPORT_ENDED without `stays`: the outcome that the warden has reported for the hold, or OUTCOME_NONE. */
	uint32_t outcome;
	/* For REPORT_ENDED: other processes of the job still run, and the warden stays to watch them. */
	bool stays;
	/* For REPORT_ENDED: SIGINT reached guard's process group, as after Ctrl-C, and killed the command. */
	bool interrupted;
	bool unstarted; /* for REPORT_ENDED: the command could not be started */
	bool stuck;     /* for REPORT_ENDED: the daemon does not answer */
};

#endif
