/* What `lokt guard` is to do once it has the lock, and what its two main processes tell each other.
 *
 *	guard            the process that the user started: passes signals on, prints, and exits with the command's code
 *	├─ renewer       keeps the lease of --grace in a cluster, or of --under-lease: see renewer.h and sublease.h
 *	└─ lokt-warden   in a session of its own: watches the hold, and ends the job when that is lost or guard is killed
 *	   ├─ COMMAND    in guard's process group
 *	   └─ witness    in that group too, see relay.h
 *
 * Both guard and the warden have the descriptor of the hold and are subreapers. So either can be killed, and the lock
 * still lasts until the other has ended the job. */
#ifndef TOOLS_DUTY_H
#define TOOLS_DUTY_H

#include <stdbool.h>
#include <stdint.h>

#include "client/hold.h"
#include "job.h"
#include "renewer.h"
#include "watchdog.h"

struct request;

#define CODE_OVERTIME 124   /* as timeout(1) has it */
#define KILL_AFTER_MS 10000 /* for --max-time, without --kill-after */

enum on_lost { LOST_KILL, LOST_TERM, LOST_WARN };

struct duty {
	const struct mount *mount;
	const struct request *request; /* that was granted */
	struct hold hold;              /* guard takes and drops it */
	struct renewer renewer;        /* with a TTL, `hold` is a lease and its descriptor a pipe */
	enum on_lost on_lost;
	int64_t kill_after_ms; /* from SIGTERM to SIGKILL, or DURATION_UNSET */
	int64_t max_time_ms;   /* from the grant to the end of the job, or DURATION_NONE */
	int64_t grace_ms;      /* or DURATION_UNSET */
	int64_t granted_ms;    /* CLOCK_BOOTTIME */
	bool close;            /* the command gets no descriptor */
	bool reentered;        /* the hold is an ancestor's, or the lease of --under-lease */
	bool init;             /* guard is PID 1 */
	char **argv;           /* the command */
	bool replicated; /* the hold is a cluster's and not lost, so supervise_run() releases it */
};

/* From guard to the warden. */
struct order {
	int sig; /* that guard got; 0: it got no more before REPORT_ENDED, and is about to exit */
	pid_t sender;
	bool delayed; /* guard was stopped, so the signal may be old */
	bool last;    /* with `sig` 0: the container ends with guard, and would kill the job */
};

/* From the warden to guard. */
struct report {
	enum {
		REPORT_STOPPED,  /* the job has stopped, as ordered */
		REPORT_TROUBLE,  /* the hold cannot be checked; `code` is the errno */
		REPORT_LOST,     /* the hold is lost, and duty::on_lost was carried out */
		REPORT_KILLED,   /* the job was killed later, or because guard was */
		REPORT_OVERTIME, /* duty::max_time_ms is over, and the job was sent SIGTERM */
		REPORT_KEPT,     /* the rest of a job that was cut short keeps the lock */
		REPORT_ENDED,    /* the command has ended; `code` is guard's exit code */
	} kind;
	int code;
	enum hold_state state;      /* of REPORT_LOST */
	int64_t ttl_ms;             /* of REPORT_LOST */
	struct survivors survivors; /* that a signal missed; of REPORT_KEPT, that run */
	uint32_t outcome;           /* of REPORT_ENDED, unless the warden stays: as reported */
	bool stays;                 /* of REPORT_ENDED: the warden stays with the rest of the job */
	bool interrupted; /* of REPORT_ENDED: SIGINT reached the group and ended the command */
	bool unstarted;   /* of REPORT_ENDED: the command has not run */
	bool stuck;       /* of REPORT_ENDED: the daemon does not answer */
};

#endif
