/* Declares what lokt-guard-sim simulates: a clock, the processes of one guard and its job, and the lock service. See
 * README.md. */
#ifndef TESTS_GUARD_WORLD_H
#define TESTS_GUARD_WORLD_H

#include <signal.h>
#include <stdbool.h>
#include <stdint.h>

#include "base/duration.h"
#include "commands/guard/duty.h"

#define NO_TIME INT64_MAX
#define TOKEN 7

/* The simulated processes. Each value is also that process's pid. CHILD is a process that guard's command has started. */
enum actor { NOBODY, INIT, GUARD, RENEWER, WARDEN, COURIER, COMMAND, CHILD, PROCESSES };

/* The simulated file descriptors, which have the same number in every process. The two ends of a pipe or a socket pair
 * differ only in their lowest bit. */
enum fd {
	FD_PIPE = 4, /* the read end of a pipe, in the process that renews the lease */
	FD_HOLD,     /* the hold's descriptor; under a lease, the write end of FD_PIPE */
	FD_TO_GUARD, /* the socket to guard, in the process that renews the lease */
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
	/* The process has stopped or continued, and waitpid(2) has not reported that yet. */
	bool changed;
	int status;   /* the exit status, as waitpid(2) gives it */
	uint32_t fds; /* a bit for each open descriptor */
	bool in_timed_call;
	uint64_t signals; /* a bit for each pending signal */
};

/* How guard holds its lock. BY_HOLD uses an open descriptor on a single host, and BY_CLUSTER_HOLD uses one in a cluster.
 * BY_GRACE uses the lease that guard --grace takes in a cluster. BY_SUBLEASE uses an existing lease (--under-lease). */
enum holding { BY_HOLD, BY_CLUSTER_HOLD, BY_GRACE, BY_SUBLEASE, HOLDINGS };

enum fault {
	FAULT_NONE,
	FAULT_HANG,    /* the daemon answers nothing, and does not renew its session */
	FAULT_CUT,     /* the host is cut off from etcd */
	FAULT_RESTART, /* the daemon ends, and a new one starts */
	/* The server has restarted, and is loading the cluster's state. While it loads, it keeps its session and renews
	 * holds. */
	FAULT_LOAD,
	FAULT_BREAK,   /* somebody breaks the hold with unlock --force */
	FAULT_NEW_TTL, /* the user renews the lease of --under-lease with half its TTL */
	FAULT_TERM,    /* SIGTERM, see enum term */
	FAULT_CTRL_C,
	FAULT_CTRL_Z,
	FAULT_STOP, /* SIGSTOP to guard, the warden or the renewer */
	FAULT_KILL, /* SIGKILL to guard, the warden or the renewer */
	FAULTS
};

/* Who sends the SIGTERM of FAULT_TERM, and to whom. */
enum term {
	TERM_GUARD,       /* a process outside the job, to guard alone */
	TERM_GUARD_BRIEF, /* the same, but the sender is gone before guard can look at it */
	TERM_GROUP,       /* a process outside the job, to guard's process group */
	TERM_OWN,         /* the command, with `kill 0` */
	TERMS
};

/* A scheduled fault. It begins at `at_ms`. A fault with a duration, such as a hang, ends at `until_ms`. */
struct incident {
	enum fault fault;
	enum actor victim;
	int64_t at_ms, until_ms;
};

/* How a simulated process of the job behaves. */
struct work {
	int64_t lasts_ms; /* how long the process runs; 0 if the job has no such process */
	bool deaf;        /* the process ignores SIGTERM, SIGINT and SIGTSTP */
};

/* The scenario of one simulated run. It is generated from the seed before the run starts. */
struct plan {
	enum holding holding;
	int64_t ttl_ms;     /* the TTL of the hold or lease, or 0 for none */
	int64_t session_ms; /* the cluster's session TTL, or 0 on a single host */
	struct duty duty;   /* the flags that guard is run with */
	struct work work[PROCESSES];
	int code;     /* the command's exit code */
	bool traps;   /* the command answers SIGTERM by exiting with 0 */
	bool watched; /* guard has --overdue-after */
	enum term term;
	/* The command's child inherits the hold's descriptor, if the command has it. */
	bool child_fd;
	bool child_forks; /* the command's child escapes the first SIGKILL by forking */
	/* The command acts like sudo: guard may not signal its child, but the command passes SIGTERM on and waits for the
	 * child. */
	bool sudo;
	bool container; /* guard runs in a container, which ends when guard exits */
	/* True if the scenario has only faults that the job must survive, according to lokt-guard(7). */
	bool gentle;
	int64_t lag_ms; /* the longest random delay of a request to the daemon, or of a reply */
	/* How long each FUSE request waits because the server is busy. One call to the mount may need several
	 * requests. */
	int64_t queue_ms;
	/* A sandbox answers each ioctl with ENOTTY. */
	bool no_ioctls;
	/* The planned faults: at most one outage, and one other fault. */
	struct incident incidents[2];
};

struct world {
	struct plan plan;
	bool tells; /* --story: the simulator prints each event of the run */
	uint64_t dice;
	int64_t now_ms;     /* the simulated time, which guard reads as CLOCK_BOOTTIME */
	int64_t granted_ms; /* when guard got the lock, or 0 if it has not yet */
	/* A counter of changes in the simulation; waiting threads wake when it rises. */
	uint64_t changes;
	enum actor self; /* the simulated process that is running now */
	struct process processes[PROCESSES];
};

extern struct world world;

/* ---- main.c ---- */

/* Returns a random number below `limit`. */
int64_t draw(int64_t limit);

/* Prints one line about an event of the run, if --story is given. */
void tell(const char *format, ...) __attribute__((format(printf, 1, 2)));

/* Fails the simulated run with a formatted message, unless the condition `holds` is true. */
void demand(bool holds, const char *format, ...) __attribute__((format(printf, 2, 3)));

/* Returns the name of a process. */
const char *name_of(enum actor who);

/* ---- plan.c ---- */

/* Generates a random scenario for the next run, in world::plan. */
void plan_draw(void);

/* Returns the planned incident with this fault and victim, or NULL if none has begun. The incident may already be over.
 * The victim NOBODY matches any process. */
const struct incident *incident_find(enum fault fault, enum actor victim);

/* Returns true if a planned fault of this kind has begun and is not over yet. */
bool fault_lasts(enum fault fault);

/* Starts and stops the planned faults whose time has come. Returns when the next one starts or stops, or NO_TIME. */
int64_t faults_run(void);

/* ---- task.c ---- */

/* Starts a simulated thread in the process `who`, which calls run(data). */
void task_start(enum actor who, void *(*run)(void *), void *data);

/* Both suspend the calling thread, and let the other simulated threads run. task_wait() returns at `until_ms`, or as soon
 * as world::changes rises. task_sleep() always returns after `ms`. */
void task_wait(int64_t until_ms);
void task_sleep(int64_t ms);

/* Runs the simulated threads until all of them wait. Returns the earliest time at which one wakes, or NO_TIME. */
int64_t tasks_run(void);

/* Creates the simulated process `who`. `fds` has a bit for each descriptor that it has open. */
void process_begin(enum actor who, uint32_t fds);

/* Ends a simulated process, for which waitpid(2) will report `status`. Does not return if the calling thread belongs to
 * that process. */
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

/* timer_fire() wakes the warden if the timer for the hold's deadline expires now. timer_due_ms() returns when that timer
 * next expires, or NO_TIME. */
void timer_fire(void);
int64_t timer_due_ms(void);

/* ---- workers.c ---- */

/* Starts and ends the job's processes when their time has come. Returns when the next one ends, or NO_TIME. */
int64_t workers_run(void);

/* Returns true if the command has finished its work by itself, even if workers_run() has yet to end it. */
bool command_is_done(void);

/* Returns true if the command itself ignores SIGTERM once it has started. */
bool command_is_deaf(void);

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
	/* If the hold's session is lost, when the other hosts may take over the lock. NO_TIME while the session is
	 * alive. */
	int64_t session_end_ms;
	bool broken, released, expired;
	bool orphan;      /* the mount that granted the hold is gone */
	uint32_t outcome; /* the outcome that is logged with the release, or OUTCOME_NONE */
	uint32_t early;   /* the outcome that was logged before the release, or OUTCOME_NONE */
	/* How often the warden has sent the job's outcome through the hold's descriptor. */
	unsigned reports;
	unsigned renewals;  /* how many renewals were requested, confirmed or not */
	int64_t renewed_ms; /* when guard sent its last successful renewal */
	int64_t heard_ms;   /* when guard got the confirmation of its last renewal */
	/* The deadline of the host's session, as guard last read it from the status. */
	int64_t told_ms;
	/* The session's deadline that guard may rely on. A deadline counts only once guard has also confirmed that it
	 * still has the hold. */
	int64_t session_ms;
	int64_t down_ms; /* the last time at which the daemon was down */
};

extern struct service service;

/* Resets the simulated service, and grants the lock to guard. */
void service_grant(void);

/* Lets the simulated service do what is due now: expire or release the hold, and renew the session. Returns when it must
 * next run, or NO_TIME. */
int64_t service_run(void);

/* service_has_lost() returns true if the daemon would say that the hold is lost. lock_is_free() returns true if another
 * process could get the lock. */
bool service_has_lost(void);
bool lock_is_free(void);

/* Returns what epoll(7) reports for the hold's descriptor. */
uint32_t service_events(void);

/* ---- judge.c ---- */

/* Checks that guard has met its deadlines so far. Call it each time the clock advances, before anything else happens. */
void judge_moment(void);

/* Checks guard's promises at a moment when all simulated processes wait. For example, the job must not be working without
 * the lock. */
void judge_rest(void);

/* Checks, as the command starts, that guard still has the lock, with the whole --grace left if it has a lease for
 * that. */
void judge_start(void);

/* Record that the signal of FAULT_TERM or FAULT_CTRL_C is being sent. */
void judge_term(void);
void judge_ctrl_c(void);

/* Checks that guard had a reason to end the job with `sig`, which is SIGTERM or SIGKILL. Forwarded signals are not
 * checked. */
void judge_ending(int sig);

/* Checks guard's request to log the command's `outcome` before the release: the request must be needed, and the outcome
 * true. */
void judge_early(uint32_t outcome);

/* Checks and records a report that the warden sends to guard. */
void judge_report(const struct report *report);

/* Checks, after a simulated run, that all processes have ended, and that guard's exit code and the logged outcome are
 * right. */
void judge_end(void);

#endif
