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

/* A host's present status: its session in a cluster, and whether it can serve requests. */
struct standing {
	/* The host's number in its cluster, as in process_id::host; 0 if it has none yet, or is a single host. */
	uint32_t number;
	/* The number of the host's present session, see cluster_session(); 0 if it has none, or is a single host. */
	uint32_t session;
	bool loading; /* the engine is still empty, since the state is not read yet */
	/* The host is loading the state after a restart of the server, and etcd does not seem to be down. */
	bool reloading;
	bool serving; /* grants can be logged */
	/* The engine has not yet applied a local request that needs no answer, such as a close. */
	bool lags;
	bool joining; /* the host has no session, and is trying to get one */
	bool stalled; /* the host has a session, but a commit is overdue */
	bool cut_off; /* the host is joining, and has had no news from etcd for seconds */
};

struct backend {
	/* host.h describes the operations from `open` to `holds`, as host_open(), host_step() and so on. */
	bool (*open)(struct host *host, const struct host_setup *setup);
	void (*start)(struct host *host, const struct settings *settings, int signal);
	void (*step)(struct host *host, struct event *event);
	void (*flush)(struct host *host);
	uint64_t (*deadline)(const struct host *host);
	struct standing (*standing)(const struct host *host);
	bool (*holds)(const struct host *host, uint64_t id);

	/* Iterates over this host's requests that wait for a lock, or are on their way to a queue. Returns the next
	 * request, and stores the id of its claim in `*id`. Begin with an `*id` of 0. Returns NULL at the end. */
	void *(*waiter_after)(const struct host *host, uint64_t *id);
	/* Returns the milliseconds until the host gives up its session. The pointer is NULL if the backend has no
	 * sessions. */
	uint64_t (*term_ms)(const struct host *host);
	/* Handles all deadlines that are due at `now`. Logs the resulting lines and gives their answers as it goes. */
	void (*tick)(struct host *host, const struct now *now);
	/* Reattaches a file that was open in the previous server to its claim. Returns the claim's id, or 0 if the claim
	 * has ended. For a hold, `request` is what host::notice gets later. For a lease it is NULL. */
	uint64_t (*adopt)(struct host *host, const struct carry_file *file, void *request);
	/* After a restart of the server, ends this mount's holds that adopt() has not reattached. `first_token` is the
	 * lowest token that this mount has granted. */
	void (*resume)(struct host *host, uint64_t first_token);
	/* Ends all waits, and refuses new holds from now on. */
	void (*halt)(struct host *host);
	/* Ends all waits and refuses new holds, as halt() does. Then logs the stop, or leaves the cluster. */
	void (*stop)(struct host *host);

	/* The following operations are NULL where a backend has nothing to do. */

	/* Frees what only this backend has, also after open() has failed. */
	void (*close)(struct host *host);
	/* Sends the events of the batch that has just ended. */
	void (*send)(struct host *host);
	/* Returns a descriptor that is readable when receive() has replies to take. */
	int (*fd)(const struct host *host);
	void (*receive)(struct host *host);
	/* Calls host::notice for each hold that has a pending notice. */
	void (*notify)(struct host *host);
	/* Checks that the log is still where a restart would find it. If it is not, continues in the log that is there
	 * now. */
	void (*look)(struct host *host);
	/* Logs a line if the machine has slept or the wall clock was set back since the last call. */
	void (*clocks)(struct host *host, const struct now *now);
	/* Keeps the flock(2) and fcntl(2) locks of a file that was open in the previous server. `handle` is the file's
	 * locker::handle, and `session` its carry_file::session. */
	void (*adopt_locks)(struct host *host, uint64_t handle, uint32_t session);
	/* Reads the clock that the engine's times are on, if that is not this machine's. */
	struct now (*now)(const struct host *host);
	/* Returns the name of the cluster's host with this number, and stores whether its processes are this machine's.
	 * `host` is the struct host. It serves as view::host_name. */
	const char *(*host_name)(const void *host, uint32_t number, bool *local);
	/* Returns the name of the host that causes ERR_OLD_HOST. */
	const char *(*oldest_host)(const struct host *host);
	/* Writes further members of status.json. */
	void (*status)(const struct host *host, struct text *text);
	/* Writes further metrics. */
	void (*metrics)(const struct host *host, struct text *text);

	/* The kernel may cache names, attributes and contents in run/ and files/, since all changes pass through it. */
	bool kernel_caches;
	/* An event reaches the engine only after its commit in etcd, and the server handles other requests meanwhile. The
	 * ticket of the event's request identifies the event until then. */
	bool commits_later;
	/* A write in run/ and files/ is an event, which the log accepts or refuses. Otherwise it reaches the disk first. */
	bool logs_writes;
	bool single; /* no other host shares the locks */
	/* This host's log is a copy, which may lack lines between two files. */
	bool log_has_gaps;

	/* Phrases for the explanations in the file `why` that differ between the backends. */
	struct {
		const char *timed_out; /* why a wait has timed out although nothing is in its way */
		const char *lost;      /* the ways in which a hold can be lost */
		const char *loading;   /* the explanation while standing::loading is true */
		/* The explanation of ERR_LOG; NULL if journal::write_err has the reason. */
		const char *unlogged;
		const char *too_big; /* the explanation of ERR_TOO_BIG */
		const char *full;    /* the words before "full", such as "the disk is" */
	} words;

	/* The operations that store the contents of run/ and files/, see files.h. */
	const struct file_backend *files;
};

extern const struct backend backend_local, backend_cluster;

#endif
