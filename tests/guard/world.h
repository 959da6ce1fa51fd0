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
	FD_PIPE = 4, /* the renewer's end of the pipe */
	FD_HOLD,     /* the hold, or the other end of that pipe */
	FD_TO_GUARD, /* of the renewer */
	FD_TO_RENEWER,
	FD_TO_WARDEN,
	FD_TO_PARENT, /* of the warden */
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
	bool changed;     /* it has stopped or continued, and its parent has not asked */
	int status;       /* as waitpid(2) gives it */
	uint32_t fds;     /* a bit for each open descriptor */
	uint64_t signals; /* a bit for each that is pending */
};

/* How the lock is held. */
enum holding { BY_HOLD, BY_CLUSTER_HOLD, BY_GRACE, BY_SUBLEASE, HOLDINGS };

enum fault {
	FAULT_NONE,
	FAULT_HANG,    /* the daemon answers nothing, and keeps no session */
	FAULT_CUT,     /* the host is cut off from etcd */
	FAULT_RESTART, /* the daemon ends, and a new one starts */
	FAULT_LOAD,  /* a new server loads the cluster's state; it keeps the session, and renews */
	FAULT_BREAK, /* unlock --force */
	FAULT_NEW_TTL, /* the owner of the lease of --under-lease renews it with half its TTL */
	FAULT_TERM,    /* SIGTERM to guard alone */
	FAULT_CTRL_C,
	FAULT_CTRL_Z,
	FAULT_STOP, /* SIGSTOP to one of guard's processes */
	FAULT_KILL, /* SIGKILL to one */
	FAULTS
};

/* A fault at a time. It lasts until `until_ms`, if it is of a kind that lasts. */
struct incident {
	enum fault fault;
	enum actor victim;
	int64_t at_ms, until_ms;
};

/* What a process of the job does if it is left alone. */
struct work {
	int64_t lasts_ms; /* 0: there is no such process */
	bool deaf;        /* it ignores SIGTERM, SIGINT and SIGTSTP */
};

/* All that a seed draws before the run. */
struct plan {
	enum holding holding;
	int64_t ttl_ms;     /* of the hold or lease, or 0 */
	int64_t session_ms; /* session_ttl, or 0 on a single host */
	struct duty duty;   /* its flags */
	struct work work[PROCESSES];
	int code;         /* of the command */
	bool child_fd;    /* the child inherits the descriptor, if the command has it */
	bool child_forks; /* the child forks during its first SIGKILL, and the new process works on */
	bool sudo; /* guard may not signal the child; the command waits for it, and relays SIGTERM */
	bool container;   /* the job's container ends with guard */
	bool gentle;      /* its only fault is an outage that the manual lets the job survive */
	int64_t lag_ms;   /* the most that a slow call is late in each direction */
	int64_t queue_ms; /* that each request waits for a busy server; a call makes several */
	bool old_daemon;  /* it lacks TERM_IOCTL and the early outcome */
	struct incident incidents[2]; /* an outage, and another fault */
};

struct world {
	struct plan plan;
	bool tells; /* the story is printed */
	uint64_t dice;
	int64_t now_ms;     /* CLOCK_BOOTTIME */
	int64_t granted_ms; /* from when --max-time counts, or 0 */
	uint64_t changes;   /* rises with each change that a task may wait for */
	enum actor self;    /* the process of the task that runs */
	struct process processes[PROCESSES];
};

extern struct world world;

/* ---- main.c ---- */

/* Returns a random number below `limit`. */
int64_t draw(int64_t limit);

/* Prints a line of the story. */
void tell(const char *format, ...) __attribute__((format(printf, 1, 2)));

/* Fails the run unless `holds`. */
void demand(bool holds, const char *format, ...) __attribute__((format(printf, 2, 3)));

/* Returns the name of a process. */
const char *name_of(enum actor who);

/* ---- plan.c ---- */

/* Draws world::plan. */
void plan_draw(void);

/* Returns such a fault if it has begun by now, or NULL. `victim` NOBODY matches each. */
const struct incident *incident_find(enum fault fault, enum actor victim);

/* Returns true if such a fault lasts now. */
bool fault_lasts(enum fault fault);

/* Begins and ends the faults that are due now. Returns when the next one is. */
int64_t faults_run(void);

/* ---- task.c ---- */

/* Starts a thread in a process. */
void task_start(enum actor who, void *(*run)(void *), void *data);

/* Lets the other tasks run, until something has changed or that time has come. */
void task_wait(int64_t until_ms);
void task_sleep(int64_t ms);

/* Runs the tasks until all of them wait. Returns when the next one wakes. */
int64_t tasks_run(void);

/* Creates a process with these descriptors. */
void process_begin(enum actor who, uint32_t fds);

/* Ends a process with this status of waitpid(2). Does not return if it is the caller's. */
void process_end(enum actor who, int status);

/* Stops or continues a process. */
void process_stop(enum actor who, bool stopped);

/* Makes a signal pending for one of guard's processes. */
void process_send(enum actor who, int sig);

/* Returns true if a process has this descriptor open. */
bool fd_is_open(enum fd fd);

/* ---- system.c ---- */

/* Runs `lokt guard` from its grant on. */
void guard_start(void);

/* Wake the warden if its timer fires now, and return when it will. */
void timer_fire(void);
int64_t timer_due_ms(void);

/* ---- workers.c ---- */

/* Begins and ends the processes of the job that are due now. Returns when the next one is. */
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
	int64_t expiry_ms; /* of the hold or lease */
	int64_t beat_ms;   /* the host's last sign of life */
	int64_t session_end_ms; /* when the others may end the session that had the hold; NO_TIME: it lasts */
	bool broken, released, expired;
	bool orphan;        /* the mount that granted the hold is gone */
	uint32_t outcome;   /* that the log has or will have */
	uint32_t early;     /* that the log has in a line of its own */
	unsigned reports;   /* of an outcome through the descriptor */
	unsigned renewals;  /* that were requested */
	int64_t renewed_ms; /* when the last renewal was sent whose success guard has heard of */
	int64_t heard_ms;   /* when it heard of that */
	int64_t told_ms;    /* the deadline of the session by the last status */
	int64_t session_ms; /* the same, once guard has seen afterwards that it still has the hold */
	int64_t down_ms;    /* when a single host last had no daemon */
};

extern struct service service;

/* Grants the lock. */
void service_grant(void);

/* Does what is due now. Returns when something next is. */
int64_t service_run(void);

/* Returns true if the daemon would say that the hold is lost, and if another process could get the lock. */
bool service_has_lost(void);
bool lock_is_free(void);

/* Returns what epoll(7) reports for the hold's descriptor. */
uint32_t service_events(void);

/* ---- judge.c ---- */

/* Notes the deadlines that have passed, before anything happens in a new millisecond. */
void judge_moment(void);

/* Judges the moment at which all processes wait. */
void judge_rest(void);

/* Judges the start of the command. */
void judge_start(void);

/* Judges a signal with which guard ends the job on its own. */
void judge_ending(int sig);

/* Judges a request for an early outcome, as it is sent. */
void judge_early(uint32_t outcome);

/* Notes a report of the warden. */
void judge_report(const struct report *report);

/* Judges the end of the run. */
void judge_end(void);

#endif
