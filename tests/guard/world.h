/* The world of lokt-guard-sim: a clock, the processes of one guard and of its job, and the lock service. See README.md. */
#ifndef TESTS_GUARD_WORLD_H
#define TESTS_GUARD_WORLD_H

#include <signal.h>
#include <stdbool.h>
#include <stdint.h>

#include "base/duration.h"
#include "commands/guard/duty.h"

#define NO_TIME INT64_MAX
#define TOKEN 7

/* The processes. The number of each is also its pid. CHILD is a process that the command has started. */
enum actor { NOBODY, INIT, GUARD, RENEWER, WARDEN, COURIER, COMMAND, CHILD, PROCESSES };

/* The descriptors, which have the same number in each process. The two ends of a channel differ in their lowest bit. */
enum fd {
	FD_PIPE = 4, /* the read end of the renewer's pipe */
	FD_HOLD,     /* the hold's descriptor, or with a renewer the write end of its pipe */
	FD_TO_GUARD, /* the renewer's end of its socket to guard */
	FD_TO_RENEWER,
	FD_TO_WARDEN,
	FD_TO_PARENT, /* the warden's end of its socket to guard */
	FD_GATE_OUT,
	FD_GATE,
	FD_SIGNALS,
	FD_TIMER,
	FD_NEWS,
	FD_WAKE,
	FD_EPOLL,
	FD_ROOT,
	FDS
};

struct process {
	bool born, alive, stopped, reaped;
	bool changed; /* the process has stopped or continued, and waitpid(2) has not said so yet */
	int status;   /* the exit status, as waitpid(2) gives it */
	uint32_t fds; /* a bit for each open descriptor */
	uint64_t signals; /* a bit for each pending signal */
};

/* How the lock is held. */
enum holding { BY_HOLD, BY_CLUSTER_HOLD, BY_GRACE, BY_SUBLEASE, HOLDINGS };

enum fault {
	FAULT_NONE,
	FAULT_HANG,    /* the daemon answers nothing, and keeps no session */
	FAULT_CUT,     /* the host is cut off from etcd */
	FAULT_RESTART, /* the daemon ends, and a new one starts */
	/* A restarted server loads the cluster's state. Meanwhile it keeps the host's session, and renews holds. */
	FAULT_LOAD,
	FAULT_BREAK,   /* somebody breaks the hold with unlock --force */
	FAULT_NEW_TTL, /* the user renews the lease of --under-lease with half its TTL */
	FAULT_TERM,    /* SIGTERM to guard alone */
	FAULT_CTRL_C,
	FAULT_CTRL_Z,
	FAULT_STOP, /* SIGSTOP to guard, the warden or the renewer */
	FAULT_KILL, /* SIGKILL to guard, the warden or the renewer */
	FAULTS
};

/* A scheduled fault. It begins at `at_ms`. A fault with a duration, such as a hang, ends at `until_ms`. */
struct incident {
	enum fault fault;
	enum actor victim;
	int64_t at_ms, until_ms;
};

/* What a process of the job does if it is left alone. */
struct work {
	int64_t lasts_ms; /* how long the process runs; 0 if the job has no such process */
	bool deaf;        /* the process ignores SIGTERM, SIGINT and SIGTSTP */
};

/* The scenario of one run, which is drawn from the seed before the run starts. */
struct plan {
	enum holding holding;
	int64_t ttl_ms;     /* the TTL of the hold or lease, or 0 for none */
	int64_t session_ms; /* session_ttl, or 0 on a single host */
	struct duty duty;   /* the flags that guard is run with */
	struct work work[PROCESSES];
	int code;         /* the command's exit code */
	bool child_fd;    /* the child inherits the descriptor, if the command has it */
	bool child_forks; /* the child forks during its first SIGKILL, and the new process works on */
	bool sudo; /* guard may not signal the child; the command waits for it, and relays SIGTERM */
	bool container; /* the job's container ends with guard */
	/* The run's only fault is one that lokt-guard(7) says the job survives. */
	bool gentle;
	int64_t lag_ms; /* the longest delay of a slow request, and of a slow reply */
	/* How long each FUSE request waits for a busy server. One call of guard makes several requests. */
	int64_t queue_ms;
	bool old_daemon; /* the daemon supports neither TERM_IOCTL nor the early outcome */
	struct incident incidents[2]; /* an outage, and another fault */
};

struct world {
	struct plan plan;
	bool tells; /* --story: the simulator prints each event of the run */
	uint64_t dice;
	int64_t now_ms;     /* CLOCK_BOOTTIME */
	int64_t granted_ms; /* when guard got the lock, from which --max-time counts; 0 before */
	uint64_t changes;   /* a counter of state changes; a waiting task wakes when it rises */
	enum actor self;    /* the process of the task that runs */
	struct process processes[PROCESSES];
};

extern struct world world;

/* ---- main.c ---- */

/* Returns a random number below `limit`. */
int64_t draw(int64_t limit);

/* Prints one line about an event of the run, if --story is given. */
void tell(const char *format, ...) __attribute__((format(printf, 1, 2)));

/* Fails the run unless `holds`. */
void demand(bool holds, const char *format, ...) __attribute__((format(printf, 2, 3)));

/* Returns the name of a process. */
const char *name_of(enum actor who);

/* ---- plan.c ---- */

/* Draws world::plan. */
void plan_draw(void);

/* Returns the planned incident with this fault and victim if it has begun, even if it is over, or else NULL. NOBODY
 * matches any victim. */
const struct incident *incident_find(enum fault fault, enum actor victim);

/* Returns true if a planned fault of this kind has begun and is not over yet. */
bool fault_lasts(enum fault fault);

/* Begins and ends the faults that are due now. Returns the time of the next such change, or NO_TIME. */
int64_t faults_run(void);

/* ---- task.c ---- */

/* Starts a thread in a process. */
void task_start(enum actor who, void *(*run)(void *), void *data);

/* task_wait() lets the other tasks run until world::changes rises or `until_ms` has come. task_sleep() lets them run for
 * `ms`, whatever changes. */
void task_wait(int64_t until_ms);
void task_sleep(int64_t ms);

/* Runs the simulated threads until all of them wait. Returns the earliest time at which one wakes, or NO_TIME. */
int64_t tasks_run(void);

/* Creates a process with these descriptors. */
void process_begin(enum actor who, uint32_t fds);

/* Ends a process with this status of waitpid(2). Does not return if the calling thread belongs to that process. */
void process_end(enum actor who, int status);

/* Stops or continues a process. */
void process_stop(enum actor who, bool stopped);

/* Makes a signal pending for one of guard's processes. */
void process_send(enum actor who, int sig);

/* Returns true if any process has this descriptor open. */
bool fd_is_open(enum fd fd);

/* ---- system.c ---- */

/* Starts the simulated `lokt guard`, at the point where it is granted the lock. */
void guard_start(void);

/* timer_fire() wakes the warden if the watchdog's timer expires now. timer_due_ms() returns when that timer next expires,
 * or NO_TIME. */
void timer_fire(void);
int64_t timer_due_ms(void);

/* ---- workers.c ---- */

/* Begins and ends the processes of the job that are due now. Returns the time of the next such change, or NO_TIME. */
int64_t workers_run(void);

/* Sends a signal to guard's process group, as a terminal does. */
void group_signal(int sig);

/* Does what waitpid(-1, status, WNOHANG | WUNTRACED | WCONTINUED) does for the processes of the job. */
int workers_reap(int *status);

/* Returns true if a process of the job does work that needs the lock. */
bool job_works(void);

/* ---- service.c ---- */

struct service {
	int64_t ttl_ms;
	int64_t expiry_ms; /* when the hold or lease expires, or NO_TIME without a TTL */
	int64_t beat_ms;   /* when the host last renewed its etcd session */
	/* When other hosts may end the lost session to which the hold belongs. NO_TIME while that session is alive. */
	int64_t session_end_ms;
	bool broken, released, expired;
	bool orphan;        /* the mount that granted the hold is gone */
	uint32_t outcome;   /* the outcome that is logged with the release, or OUTCOME_NONE */
	uint32_t early;     /* the outcome that was logged before the release, or OUTCOME_NONE */
	unsigned reports;   /* how often the warden has sent an outcome through the descriptor */
	unsigned renewals;  /* how many renewals were requested, confirmed or not */
	int64_t renewed_ms; /* when guard sent the last renewal that was confirmed to it */
	int64_t heard_ms;   /* when guard got the confirmation of its last renewal */
	int64_t told_ms;    /* the session's deadline in the last status that guard has read */
	/* The latest deadline of the session that guard may rely on, because guard has also seen that it still has the
	 * hold. */
	int64_t session_ms;
	int64_t down_ms; /* when a single host last had no daemon */
};

extern struct service service;

/* Grants the lock. */
void service_grant(void);

/* Applies the expiries, releases and session renewals that are due now. Returns when the next one is due, or NO_TIME. */
int64_t service_run(void);

/* service_has_lost() returns true if the daemon would say that the hold is lost. lock_is_free() returns true if another
 * process could get the lock. */
bool service_has_lost(void);
bool lock_is_free(void);

/* Returns what epoll(7) reports for the hold's descriptor. */
uint32_t service_events(void);

/* ---- judge.c ---- */

/* Checks and notes the deadlines that have passed. Call it each time the clock advances, before anything else happens. */
void judge_moment(void);

/* Checks the state that is reached once all processes wait, such as that the job does not work without the lock. */
void judge_rest(void);

/* Judges the start of the command. */
void judge_start(void);

/* Checks that guard had a reason to send the job `sig`, a SIGTERM or SIGKILL that guard did not merely forward. */
void judge_ending(int sig);

/* Judges a request for an early outcome, as it is sent. */
void judge_early(uint32_t outcome);

/* Notes a report of the warden. */
void judge_report(const struct report *report);

/* Judges the end of the run. */
void judge_end(void);

#endif
