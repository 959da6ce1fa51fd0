/* Watches a hold and renews it. Another process gets the lock when the hold's TTL passes, or when this host falls silent in
 * a cluster. A daemon that hangs or has ended cannot report either. So a thread makes all calls to the mount, and keeps a
 * timer set to a deadline shortly before that.
 *
 * It goes on without a working descriptor, by the hold's token: after watchdog_let_go(), and in the next mount after the
 * daemon of a single host was restarted.
 *
 * With --grace in a cluster the renewer makes the calls instead, and the descriptor is its pipe. The thread then only follows
 * what that process publishes. */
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

#define PAUSED_MS 250 /* a process that is this late was paused; it gets as long to catch up */

/* What the watchdog's thread knows of the hold at one moment. Times are milliseconds of CLOCK_BOOTTIME, or NEVER. */
struct verdict {
	enum hold_state state;
	enum hold_state overdue; /* the state that the hold has once `deadline_ms` has passed */
	int64_t deadline_ms;     /* when the hold counts as lost */
	int64_t last_ms;         /* when the job must be killed at the latest */
	int64_t ttl_ms;          /* the hold's TTL at the last check, or 0 */
	int trouble;             /* the errno of the first check that failed */
	bool closed;             /* the thread has closed its descriptor of the hold */
	bool renewed; /* the renewer has confirmed the lease, even if `deadline_ms` is old */
	bool stuck;   /* the thread waits for a daemon that seems to hang */
};

/* The warden's main thread and the watchdog's thread share these members, and each has one writer:
 *
 *	member       written by   when                                       protected by
 *	guard        main         at the start, and when it leaves guard     _Atomic
 *	outcome      main         in watchdog_report()                       _Atomic
 *	letting_go   main         in watchdog_let_go(), after `outcome`      _Atomic
 *	undelivered  thread       after each attempt to report by the token  _Atomic
 *	sent         thread       after `undelivered`                        _Atomic
 *	busy_ms      thread       before and after each check                _Atomic
 *	published    thread       in watchdog_publish()                      a mutex
 *
 * The main thread may also read the members that watchdog_init() sets for good. All others belong to the thread. Guard and the
 * courier have a copy of the watchdog and no such thread, so they may use any member. */
struct watchdog {
	int timer; /* a timerfd, readable from verdict::deadline_ms on */
	int news; /* an eventfd, readable when the verdict has changed, or an outcome is reported */
	bool cluster;
	bool awaited; /* the next daemon will wait for the outcome of a hold that is closed */

	_Atomic pid_t guard; /* the hold is not renewed while this process is stopped; 0: none */
	_Atomic uint32_t outcome; /* the job's outcome, or OUTCOME_NONE while there is none */
	_Atomic bool letting_go;  /* the thread is to close its descriptor of the hold */
	_Atomic bool undelivered; /* the outcome waits for the next daemon */
	_Atomic uint32_t sent;    /* the last outcome that the thread has tried to report */
	_Atomic int64_t busy_ms;  /* when the running check began, or 0 if none runs */
	struct verdict published; /* the main thread reads it with watchdog_verdict() */

	struct verdict known; /* the thread's working copy of `published` */
	struct mount mount;
	char name[NAME_MAX + 1];
	struct hold hold;
	struct renewed_lease *lease; /* of the renewer; NULL: there is none */
	int epoll, wake;
	bool borrowed; /* the hold is another process's, so only its token is known */
	bool listens, orphan, hung_up; /* the hold is in `epoll`; its mount is dead; it is lost */
	bool loading; /* the host's server was loading its state when the deadline was last read */
	struct deadlines ttl, session;
	int64_t span_ms; /* the most that the session's deadline was ahead */
};

/* Finds out whether the mount is a cluster's, and sets the first deadline. `names` are those of the hold, which has no
 * descriptor if it is an ancestor's. `lease` may be NULL. Returns 0 or an errno.
 * The descriptors stay open until the process ends, and a child process may take over. */
int watchdog_init(struct watchdog *watchdog, const struct mount *mount, const char *names,
	const struct hold *hold, struct renewed_lease *lease);

/* Starts the thread, which runs until the hold or the process ends. Returns 0 or an errno. */
int watchdog_start(struct watchdog *watchdog);

/* Has the thread check the hold now. */
void watchdog_wake(const struct watchdog *watchdog);

/* Makes watchdog::known visible to watchdog_verdict(). The watchdog's thread calls this after each change. */
void watchdog_publish(struct watchdog *watchdog);

/* Returns what the watchdog's thread has last published about the hold. It never calls the mount. */
struct verdict watchdog_verdict(const struct watchdog *watchdog);

/* Has the thread report the job's outcome, before it closes the descriptor. After a restart of the daemon it uses the token.
 * A renewer reports it with the release instead. */
void watchdog_report(struct watchdog *watchdog, uint32_t outcome);

/* Returns true until that is done, or the hold has ended. watchdog::news announces both. */
bool watchdog_is_reporting(const struct watchdog *watchdog);

/* Makes one attempt to report that outcome, in the calling thread. Sets watchdog::undelivered. */
void watchdog_deliver(struct watchdog *watchdog);

/* Has the thread close this process's descriptor of the hold. It goes on for as long as another process has one. */
void watchdog_let_go(struct watchdog *watchdog);

#endif
