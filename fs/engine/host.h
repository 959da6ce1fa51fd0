/* The engine's host: it steps, appends and answers, in that order and a batch at a time. */
#ifndef FS_HOST_H
#define FS_HOST_H

#include <stdbool.h>
#include <stdint.h>

#include "backend.h"
#include "core/engine.h"
#include "core/state/node.h"
#include "fs/log/journal.h"
#include "fs/store/contents.h"
#include "fs/system/clock.h"
#include "uplink.h"

struct host {
	const struct backend *backend;
	struct engine *engine; /* journal::engine, which the host owns; or the cluster's */
	struct journal journal;
	struct effects *fx;    /* of the batch; owned */
	struct effects *spare; /* for the next batch; owned, or NULL */
	struct clock_watch clocks;
	bool stopping; /* new waits and new holds are refused */
	/* Gives an answer. Before the records that answers wait for are appended, `promise` is told which, and the
	 * `seq` of the first. */
	void (*answer)(void *context, const struct answer *answer);
	void (*promise)(void *context, const struct effects *fx, uint64_t seq);
	void *context;
	struct contents *contents; /* of the files in run/ and files/; not owned */
	struct node_keep removed;  /* see removed.h */

	/* In a cluster, events are proposed and answered later. journal::engine then counts only this host's open views and readers. */
	struct cluster *cluster; /* NULL on a single host */
	struct uplink *uplink;
	struct {
		uint64_t unique;         /* the kernel's number for it */
		uint32_t relies;         /* as proposal::relies */
	} call;                          /* the request in hand */
	void (*proposed)(void *context); /* that request waits for a commit, and is no acquire */
	void (*notice)(void *context, void *request); /* as in struct cluster_ops */
	void (*reloaded)(void *context);
};

/* Opens the log in `state`, whose lock `lock` is, checks it and recovers from it. `seen` says the last line that a
 * server before saw in it, and will say ours. False after a message. */
bool host_init(struct host *host, const char *state, int lock, uint64_t keep, struct seen *seen);
void host_finish(struct host *host);

/* Does the same for a host of a cluster, up to uplink_open(). */
bool host_init_copy(struct host *host, const char *state, int lock, uint64_t keep);

/* Return process_id::host of local processes, and the ordinal of the session. Both are 0 on a single host. */
static inline uint32_t host_number(const struct host *host)
{
	return host->cluster ? cluster_host(host->cluster) : 0;
}
static inline uint32_t host_session(const struct host *host)
{
	return host->cluster ? cluster_session(host->cluster) : 0;
}

/* Returns true if the process that opened this hold may rely on it. */
bool host_holds(const struct host *host, uint64_t id);

/* Returns engine_granted_ns() on this machine's CLOCK_BOOTTIME. */
uint64_t host_granted_ns(const struct host *host, uint64_t id);

/* Logs the start of the daemon and what recovery found, or that this server replaces one that crashed. `signal` is what
 * killed that server (0: unknown; -1: there was none). If the log cannot be written, the lines follow later. `settings`
 * replace those of the engine; NULL keeps those from the log. */
void host_start(struct host *host, const struct settings *settings, int signal);

/* The token of the next grant. */
uint64_t host_next_token(const struct host *host);

/* Ends all waits, and refuses new holds from now on. */
void host_halt(struct host *host);

/* Does the same, and writes the last line of the log. */
void host_stop(struct host *host);

/* Sends an event to the engine, and fills in its `now` if that is not set. Refuses what this host cannot do because it is
 * stopping or cannot write its log. Other hosts with the same events are not affected. */
void host_step(struct host *host, struct event *event);

/* Appends what the steps logged, then gives their answers. */
void host_flush(struct host *host);

/* Logs everything that waits to be logged, if the log can be written. */
void host_settle(struct host *host);

/* Looks whether the log is still where a restart would find it, and goes on in the one that is there. */
void host_look(struct host *host);

/* Logs that the machine slept, or that the wall clock was set back, if it was since the last call. */
void host_clocks(struct host *host, const struct now *now);

/* Fires the deadlines that are not after `now`, flushing as it goes. */
void host_tick(struct host *host, const struct now *now);

/* When host_tick() is next due, on CLOCK_MONOTONIC. */
uint64_t host_deadline(const struct host *host);

#endif
