/* The watchdog is a thread in the warden that checks and renews the job's hold. Another process gets the lock when the
 * hold's TTL passes, or when this host's session in a cluster expires. A daemon that hangs or has ended cannot report either
 * loss. So the thread makes the calls to the mount, which may block, and keeps a timer set to a deadline shortly before the
 * loss. The warden's main thread waits on that timer.
 *
 * Without a working descriptor, the thread names the hold by its token. That happens after watchdog_let_go(), and in the
 * new mount after the daemon of a single host was restarted.
 *
 * If the job runs under a lease, the renewer process makes the calls instead (see renewer.h), and the hold's descriptor is
 * a pipe to the renewer. The thread then only copies the deadline that the renewer publishes. */
#ifndef TOOLS_WATCHDOG_H
#define TOOLS_WATCHDOG_H

#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

#include "client/hold.h"
#include "client/mount.h"
#include "margin.h"

struct renewed_lease;

/* Whether a hold still lasts, or how it has ended. STATE_REVOKED and all later values mean that the hold is lost. */
enum hold_state {
	STATE_HELD,
	STATE_RELEASED,        /* the hold's last descriptor was closed, after watchdog_let_go() */
	STATE_REVOKED,         /* the daemon says that the hold is lost */
	STATE_DAEMON_ENDED,    /* the daemon of this cluster host has ended */
	STATE_SESSION_EXPIRED, /* the host's etcd session was not confirmed in time */
	STATE_TTL_EXPIRED,     /* no renewal of the hold was confirmed in time */
	STATE_GRACE_EXPIRED,   /* no renewal of the renewer's lease was confirmed in time */
	STATE_RENEWER_DIED,    /* the process that renews the lease has died */
};

/* A warden that is more than this late for a deadline assumes that it was paused, and gives the watchdog this long to
 * confirm the hold. A check of the hold that takes longer than this counts as stuck. */
#define PAUSED_MS 250

/* What the watchdog's thread knows of the hold at one moment. Times are milliseconds of CLOCK_BOOTTIME, or NEVER. */
struct verdict {
	enum hold_state state;
	enum hold_state overdue; /* the state that the hold has once `deadline_ms` has passed */
	int64_t deadline_ms;     /* when the hold counts as lost */
	int64_t last_ms;         /* when the job must be killed at the latest */
	int64_t ttl_ms;          /* the hold's TTL at the last check, or 0 */
	int trouble;             /* on a single host, the errno of the first failed check, or 0 */
	bool closed;             /* the thread has closed its descriptor of the hold */
	/* True if the renewer's shared memory shows that the lease is still good, even if the thread has not moved
	 * `deadline_ms` yet. watchdog_verdict() computes this at each call. */
	bool renewed;
	/* True if the thread's current check has waited for the daemon for more than PAUSED_MS. watchdog_verdict()
	 * computes this at each call. */
	bool stuck;
};

/* The state of the watchdog. The warden's main thread and the watchdog's thread share the members in this table, and each
 * member has one writer:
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
 * The main thread and the thread of early.h may also read the members that never change after watchdog_init(). All other
 * members belong to the watchdog's thread.
 *
 * The guard process and the courier (see courier.h) each have their own copy of this struct and no second thread, so they
 * may read and write its members directly. But the courier may inherit a locked mutex, so it must not call
 * watchdog_publish(), watchdog_verdict() or watchdog_is_reporting(). */
struct watchdog {
	int timer; /* a timerfd that becomes readable when the hold's deadline passes */
	/* An eventfd that wakes the warden's main thread. It becomes readable when the verdict's `state`, `trouble` or
	 * `closed` changes, when a revocation moves `last_ms`, and after the first attempt to report an outcome. A new
	 * deadline only moves `timer`. */
	int news;
	bool cluster;
	/* True if the daemon, after a restart, waits for the outcomes of the old mount's holds. The hold's descriptor may
	 * then be closed before the outcome is delivered. See AWAITS_IOCTL. */
	bool awaited;

	/* The pid of the guard process, or 0 once the warden has detached from it. The hold is not renewed while guard is
	 * stopped. */
	_Atomic pid_t guard;
	_Atomic uint32_t outcome; /* the job's outcome, or OUTCOME_NONE while there is none */
	/* The main thread has asked the watchdog to close its descriptor. */
	_Atomic bool letting_go;
	/* The outcome has not reached the daemon, and must be sent again by the hold's token, as after a restart of the
	 * daemon. */
	_Atomic bool undelivered;
	_Atomic uint32_t sent;    /* the last outcome that the watchdog has tried to report */
	_Atomic int64_t busy_ms;  /* when the running check of the hold began, or 0 if none runs */
	struct verdict published; /* the copy of `known` that watchdog_verdict() reads */

	/* The verdict as the watchdog's thread updates it. The main thread sees a change only after watchdog_publish(). */
	struct verdict known;
	struct mount mount;
	char name[NAME_MAX + 1];
	struct hold hold;
	struct renewed_lease *lease; /* the memory shared with the renewer, or NULL without one */
	int epoll, wake;
	bool borrowed; /* the hold is another process's, so only its token is known */
	/* `listens`: the hold's descriptor is in the set `epoll`, or there is none to add. `orphan`: the hold can be
	 * reached only by its token, since its mount is dead or the hold is borrowed. `hung_up`: epoll has reported that
	 * the hold is lost. */
	bool listens, orphan, hung_up;
	/* True if this host's server was still loading the cluster's state when the watchdog last read the cluster's
	 * status. */
	bool loading;
	struct deadlines ttl, session;
	/* The most time that this host's etcd session had left at any check. The margin before SIGKILL depends on it. */
	int64_t span_ms;
};

/* Prepares a watchdog for `hold`: finds out whether the mount belongs to a cluster, and sets the first deadline. `names`
 * are the hold's lock names, joined by '+'. `lease` is the memory shared with the renewer, or NULL. Without a renewer,
 * `hold` has no descriptor if it is an ancestor's. Returns 0 or an errno.
 * The watchdog's descriptors stay open until the process ends, so a forked child may call watchdog_start(). */
int watchdog_init(struct watchdog *watchdog, const struct mount *mount, const char *names,
	const struct hold *hold, struct renewed_lease *lease);

/* Starts the watchdog's thread, which runs until the hold or the process ends. Returns 0 or an errno. */
int watchdog_start(struct watchdog *watchdog);

/* Wakes the watchdog's thread, so that it checks the hold now. */
void watchdog_wake(const struct watchdog *watchdog);

/* Makes watchdog::known visible to watchdog_verdict(). The watchdog's thread calls this after each change. */
void watchdog_publish(struct watchdog *watchdog);

/* Returns what the watchdog's thread has last published about the hold. It never calls the mount. */
struct verdict watchdog_verdict(const struct watchdog *watchdog);

/* Hands the job's outcome to the watchdog's thread, and returns at once. The thread reports the outcome to the daemon
 * before it closes the hold's descriptor, or by the hold's token after a restart of the daemon. If there is a renewer,
 * the renewer gets the outcome instead, and reports it when it releases the lease. */
void watchdog_report(struct watchdog *watchdog, uint32_t outcome);

/* Returns true while the hold lasts and the watchdog's thread has not yet tried to send the outcome of watchdog_report().
 * watchdog::news becomes readable when either changes. */
bool watchdog_is_reporting(const struct watchdog *watchdog);

/* Makes one attempt to send watchdog::outcome to the daemon, in the calling thread, and may block. If it has to use the
 * hold's token, it sets watchdog::undelivered to whether another attempt is needed. */
void watchdog_deliver(struct watchdog *watchdog);

/* Asks the watchdog's thread to close this process's descriptor of the hold. The thread keeps watching the hold for as
 * long as another process has a descriptor of it. */
void watchdog_let_go(struct watchdog *watchdog);

#endif
