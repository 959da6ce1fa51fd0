/* Where a host keeps its log: on this machine's disk (local.c) or in etcd, for a cluster (uplink.c). host_open() chooses once.
 * Other code calls an operation or reads a fact here, and never asks which backend it has. */
#ifndef FS_BACKEND_H
#define FS_BACKEND_H

#include "core/engine.h"
#include "fs/system/clock.h"

struct carry_file;
struct file_backend;
struct host;
struct host_setup;

/* How a host stands with its log at this moment. */
struct standing {
	uint32_t number;  /* process_id::host of local processes; 0 if it has none or needs none */
	uint32_t session; /* the ordinal of its session; 0 likewise */
	bool loading;     /* the engine is still empty, since the state is not read yet */
	bool reloading;   /* that is so after a restart of the server, and there is no outage */
	bool serving;     /* grants can be logged */
	bool lags; /* the engine does not show yet what a process has done without waiting for an answer */
	bool joining; /* it has no session, and is trying to get one */
	bool stalled; /* it has a session, but a commit is overdue */
	bool cut_off; /* it is joining, and has had no news from etcd for seconds */
};

struct backend {
	/* host.h describes these as host_open(), host_step() and so on. */
	bool (*open)(struct host *host, const struct host_setup *setup);
	void (*start)(struct host *host, const struct settings *settings, int signal);
	void (*step)(struct host *host, struct event *event);
	void (*flush)(struct host *host);
	uint64_t (*deadline)(const struct host *host);
	struct standing (*standing)(const struct host *host);
	bool (*holds)(const struct host *host, uint64_t id);

	/* Returns the next request of this host that waits for a lock, or is on its way to a queue. Begin with an `*id` of 0. It
	 * stores the id of the request's claim, and returns NULL at the end. */
	void *(*waiter_after)(const struct host *host, uint64_t *id);
	/* Returns the milliseconds until the host gives up its session. It is NULL if the backend has no sessions. */
	uint64_t (*term_ms)(const struct host *host);
	/* Fires the deadlines that are not after `now`, flushing as it goes. */
	void (*tick)(struct host *host, const struct now *now);
	/* Returns the id of the claim of a file that was open in the previous server, or 0 if it has ended. A hold passes the
	 * `request` for its notices, and a lease passes NULL. */
	uint64_t (*adopt)(struct host *host, const struct carry_file *file, void *request);
	/* Ends the holds of this mount that were not adopted. Its tokens begin at `first_token`. */
	void (*resume)(struct host *host, uint64_t first_token);
	/* Ends all waits, and refuses new holds from now on. */
	void (*halt)(struct host *host);
	/* Does the same, and ends this host's part in the log. */
	void (*stop)(struct host *host);

	/* The following operations are NULL where a backend has nothing to do. */

	/* Frees what only this backend has, also after open() has failed. */
	void (*close)(struct host *host);
	/* Sends the events of the batch that has just ended. */
	void (*send)(struct host *host);
	/* Returns a descriptor that is readable when receive() has replies to take. */
	int (*fd)(const struct host *host);
	void (*receive)(struct host *host);
	/* Gives the notices that have piled up to host::notice. */
	void (*notify)(struct host *host);
	/* Looks whether the log is still where a restart would find it, and goes on in the one that is there. */
	void (*look)(struct host *host);
	/* Logs that the machine slept, or that the wall clock was set back, if it was since the last call. */
	void (*clocks)(struct host *host, const struct now *now);
	/* Keeps the locks of a file that was open in the previous server, by locker::handle and carry_file::session. */
	void (*adopt_locks)(struct host *host, uint64_t handle, uint32_t session);
	/* Reads the clock that the engine's times are on, if that is not this machine's. */
	struct now (*now)(const struct host *host);
	/* As view::host_name, with the struct host first. */
	const char *(*host_name)(const void *host, uint32_t number, bool *local);
	/* Returns the name of the host that causes ERR_OLD_HOST. */
	const char *(*oldest_host)(const struct host *host);
	/* Writes further members of status.json. */
	void (*status)(const struct host *host, struct text *text);
	/* Writes further metrics. */
	void (*metrics)(const struct host *host, struct text *text);

	/* The kernel may cache names, attributes and contents in run/ and files/, since all changes pass through it. */
	bool kernel_caches;
	/* An event reaches the engine only after a commit, while other requests are handled. Its request's ticket names it. */
	bool commits_later;
	/* A write in run/ and files/ is an event, which the log accepts or refuses. Otherwise it reaches the disk first. */
	bool logs_writes;
	bool single; /* no other host shares the locks */
	/* This host's log is a copy, which may lack lines between two files. */
	bool log_has_gaps;

	/* Parts of the sentences in `why`. */
	struct {
		const char *timed_out; /* a wait has timed out, though nothing is in its way */
		const char *lost;      /* the ways to lose a hold */
		const char *loading;   /* for standing::loading */
		const char *unlogged;  /* for ERR_LOG; NULL: journal::write_err has the reason */
		const char *too_big;   /* for ERR_TOO_BIG */
		const char *full;      /* stands before "full" */
	} words;

	const struct file_backend *files; /* stores the contents, see files.h */
};

extern const struct backend backend_local, backend_cluster;

#endif
