/* Runs the watchdog, a thread in the warden that checks and renews the job's hold. The hold is lost when its TTL or the
 * host's session expires, and a daemon that hangs cannot announce that. So the watchdog keeps a timer set to shortly
 * before the expiry, and the warden's main thread waits on that timer. The main thread never calls the mount, since such
 * a call may block.
 *
 * Without a working descriptor, the watchdog identifies the hold by its token. That happens after watchdog_let_go(), and
 * after a restart of a single host's daemon.
 *
 * If the job runs under a lease, a separate process renews it (see renewer.h), and the watchdog only copies its
 * deadline. */
#ifndef TOOLS_WATCHDOG_H
#define TOOLS_WATCHDOG_H

#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

#include "client/hold.h"
#include "client/mount/mount.h"
#include "margin.h"

struct renewed_lease;

/* Whether a hold still lasts, or how it has ended. STATE_REVOKED and all later values mean that the hold is lost. */
enum hold_state {
	STATE_HELD,
	STATE_RELEASED,        /* the warden and the job have closed all descriptors of the hold */
	STATE_REVOKED,         /* the daemon says that the hold is lost */
	STATE_DAEMON_ENDED,    /* the daemon of this cluster host has ended */
	STATE_SESSION_EXPIRED, /* the host's etcd session was not confirmed in time */
	STATE_TTL_EXPIRED,     /* no renewal of the hold was confirmed in time */
	STATE_GRACE_EXPIRED,   /* no renewal of the job's lease was confirmed in time */
	STATE_RENEWER_DIED,    /* the process that renews the lease has died */
};

/* If the warden misses the hold's deadline by more than this, it assumes that it was paused, and allows this much time to
 * confirm the hold. A check of the hold that takes longer than this counts as stuck. */
#define PAUSED_MS 250

/* The state and deadlines of the job's hold, as the watchdog thread knows them at one moment. Times are milliseconds of
 * CLOCK_BOOTTIME, or NEVER. */
struct verdict {
	enum hold_state state;
	enum hold_state overdue; /* how the hold will have been lost, if `deadline_ms` passes */
	int64_t deadline_ms;     /* when the hold counts as lost */
	int64_t last_ms;         /* the latest time to kill the job after the hold is lost */
	int64_t ttl_ms;          /* the hold's TTL at the last check, or 0 */
	/* The errno of the first failed check of the hold, or 0; always 0 in a cluster. */
	int trouble;
	bool closed; /* the warden's own descriptor of the hold is closed */
	/* True if the job runs under a lease whose latest renewal is still valid. `deadline_ms` may not reflect that
	 * renewal yet. watchdog_verdict() computes this at each call. */
	bool renewed;
	/* True if a check of the hold has been waiting for the daemon for more than PAUSED_MS. watchdog_verdict()
	 * computes this at each call. */
	bool stuck;
};

/* The state of the watchdog, the thread that checks and renews the hold. It shares the members in this table with the
 * warden's main thread. Each member has one writer:
 *
 *	member       written by   when                                            protected by
 *	guard        main         at the start, and when it detaches from guard   _Atomic
 *	outcome      main         in watchdog_report()                            _Atomic
 *	letting_go   main         in watchdog_let_go(), after `outcome`           _Atomic
 *	undelivered  watchdog     after each attempt to report by the token       _Atomic
 *	sent         watchdog     after `undelivered`                             _Atomic
 *	busy_ms      watchdog     before and after each check                     _Atomic
 *	published    watchdog     in watchdog_publish()                           a mutex
 *
 * The main thread and the thread of the early outcome may also read the members that never change after watchdog_init(). All other
 * members belong to the watchdog's thread.
 *
 * The guard process and the courier (see courier.h) each have their own copy of this struct and no second thread, so they
 * may read and write its members directly. But the courier may inherit a locked mutex, so it must not call
 * watchdog_publish(), watchdog_verdict() or watchdog_is_reporting(). */
struct watchdog {
	int timer; /* a timerfd that becomes readable when the hold's deadline passes */
	/* An eventfd with which the watchdog thread wakes the warden's main thread. It is signalled when `state`,
	 * `trouble` or `closed` changes in struct verdict, when a revoked hold gets a new `last_ms`, and after the first
	 * attempt to send an outcome. It is not signalled for a new deadline. */
	int news;
	bool cluster;
	/* True if the hold's descriptor may be closed before the job's outcome has reached the daemon. That is safe if a
	 * restarted daemon would wait for the outcome; see AWAITS_IOCTL. */
	bool awaited;
	/* mount_started_ms() of the mount whose status last confirmed this hold from an earlier mount, or 0. */
	int64_t checked_mount_ms;

	/* The pid of the guard process, or 0 once guard is gone. The watchdog does not renew the hold while that process
	 * is stopped. */
	_Atomic pid_t guard;
	_Atomic uint32_t outcome; /* the job's outcome, or OUTCOME_NONE while there is none */
	/* True once the warden's main thread has asked the watchdog thread to close the hold's descriptor. */
	_Atomic bool letting_go;
	/* True if the job's outcome may not have reached the daemon, as after a restart. It must then be sent again, with
	 * the hold's token. */
	_Atomic bool undelivered;
	/* The last outcome of the job that the watchdog has tried to send to the daemon. */
	_Atomic uint32_t sent;
	_Atomic int64_t busy_ms; /* when the running check of the hold began, or 0 if none runs */
	/* The hold's state and deadlines, as last published for the warden's main thread. */
	struct verdict published;

	/* The watchdog thread's working copy of the hold's state and deadlines. The main thread sees a change only after
	 * watchdog_publish(). */
	struct verdict known;
	struct mount mount;
	char name[NAME_MAX + 1];
	struct hold hold;
	/* The state of the job's lease, in shared memory; NULL if the job runs under no lease. */
	struct renewed_lease *lease;
	int epoll, wake;
	bool borrowed; /* the hold is another process's, so only its token is known */
	/* `listens` is true if the hold's descriptor was added to `epoll`, or if there is no descriptor. `orphan` is true
	 * if the hold can be reached only by its token, since its mount is dead or another process has it. `hung_up` is
	 * true if epoll has reported that the hold is lost. */
	bool listens, orphan, hung_up;
	/* True if this host's server was still loading the cluster's state when the watchdog last asked. */
	bool loading;
	struct deadlines ttl, session;
	/* The longest remaining time that this host's session had at any check. It gives an estimate of the session's
	 * TTL, which decides how soon SIGKILL follows a loss. */
	int64_t span_ms;
};

/* Prepares a watchdog for `hold`, and checks the hold once. `names` are the lock names, joined by '+'. `lease` is NULL
 * unless the job runs under a lease. `hold` may lack a descriptor if it is an ancestor's. Returns 0 or an errno.
 *
 * The thread is not started yet. Its descriptors stay open, so the caller may fork and call watchdog_start() in the
 * child. */
int watchdog_init(struct watchdog *watchdog, const struct mount *mount, const char *names,
	const struct hold *hold, struct renewed_lease *lease);

/* Starts the watchdog's thread, which runs until the hold or the process ends. Returns 0 or an errno. */
int watchdog_start(struct watchdog *watchdog);

/* Wakes the watchdog's thread, so that it checks the hold now. */
void watchdog_wake(const struct watchdog *watchdog);

/* Returns true if the watchdog's thread is idle, and then keeps that thread from ever checking again. Also returns true if
 * the thread is stuck in a call to the daemon. Returns false while the thread works. */
bool watchdog_halt(const struct watchdog *watchdog);

/* Returns what the watchdog's thread has last published about the hold. It never calls the mount. */
struct verdict watchdog_verdict(const struct watchdog *watchdog);

/* Hands the job's outcome to the watchdog thread, and returns at once. The thread sends the outcome to the daemon before
 * it closes the hold's descriptor, and again if the daemon is restarted. The outcome of a job under a lease is sent with
 * the lease's release instead. */
void watchdog_report(struct watchdog *watchdog, uint32_t outcome);

/* Returns true if the hold still lasts and the watchdog thread has yet to make its first attempt to send the job's
 * outcome. The eventfd watchdog::news becomes readable when that wait is over. */
bool watchdog_is_reporting(const struct watchdog *watchdog);

/* Makes one attempt to send the job's outcome to the daemon. It runs in the calling thread, and may block. If the hold's
 * mount is dead, it sends the outcome to the new mount, and records in watchdog::undelivered whether to try again. */
void watchdog_deliver(struct watchdog *watchdog);

/* Asks the watchdog's thread to close this process's descriptor of the hold. The thread keeps watching the hold for as
 * long as another process has a descriptor of it. */
void watchdog_let_go(struct watchdog *watchdog);

/* Closes this process's descriptor of the hold, and leaves the file in the epoll set. Call it only in a
 * process without the watchdog's thread. */
void watchdog_drop(struct watchdog *watchdog);

/* Returns true if the hold's file has left the epoll set. Then no process, socket or mapping has it any more. */
bool watchdog_saw_last_close(const struct watchdog *watchdog);

#endif
