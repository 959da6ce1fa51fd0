/* Private state and functions of requests/, which passes local processes' requests through the cluster's log and answers
 * them.
 *
 * A proposal is an event that this host sends to the log, in a batch with others. The outcome is the result of applying the
 * proposal. A claim is a request for a lock or a lease, and a hold is a granted claim. A ticket tracks one proposal until
 * the local process has its answer or closes its hold. A session is this host's membership in the cluster, and its holds are
 * lost when it ends. Times in ns are on CLOCK_BOOTTIME. */
#ifndef FS_CLUSTER_REQUESTS_STATE_H
#define FS_CLUSTER_REQUESTS_STATE_H

#include "core/base/list.h"
#include "core/base/timer.h"
#include "fs/cluster/requests/requests.h"

/*
 * state    in the list  its timer means                  leads to
 * QUEUED   queue        the request has timed out        SENT, DECIDED, or freed
 * SENT     -            the request has timed out        DECIDED, QUEUED in the next session, or freed
 * DECIDED  decided      the request has timed out        HOLDING, QUEUED in the next session, or freed
 * HOLDING  -            the TTL of its hold has passed   LOST, or freed
 * LOST     -            -                                freed
 */
enum ticket_state { TICKET_QUEUED, TICKET_SENT, TICKET_DECIDED, TICKET_HOLDING, TICKET_LOST };

/* Tracks a request with the option `latest` until it is in the log, so that it does not replace a newer waiter. Its
 * rivals are other mounts' requests with `latest` for the same user and lock names. */
struct race {
	enum {
		RACE_NONE, /* the request has no `latest`, or is already in the log */
		/* The request stays queued while the host sends one batch without it. If that batch stalls and a
		 * competing request arrives meanwhile, this request fails before it can replace the competing one. */
		RACE_HELD,
		RACE_RUNNING,
	} step;
	uint64_t key; /* hash of the request's user and lock names, from rival_key() */
	/* The request fails if this host learns of another mount's competing request after this time. */
	uint64_t until_ns;
};

struct ticket {
	struct tree_node by_number; /* for lookup by number, if the ticket has a request */
	struct list line;
	struct timer timer; /* fires when the request times out or the hold's TTL ends */
	enum ticket_state state;
	enum event_kind kind;
	enum err late; /* the error to answer with if the request times out */
	bool on_file;  /* true for a flock(2) or fcntl(2) lock, whose ticket ends at the grant */
	bool queues;   /* true if the claim may wait for a busy lock */
	/* True if the request has the option `latest`: it cancels its user's earlier waiter for the same names, if that
	 * waiter has the option too. */
	bool latest;
	bool cools;     /* true if a grant starts a cooldown, which delays the next grant */
	bool reports;   /* true if the proposal has the exit status of a holder's command */
	uint32_t rules; /* oldest version of the cluster's protocol that has this event */
	bool relies;    /* true if the proposal must fail when the current session ends */
	/* True if the request was resent after a restart of the server. The proposal may then already be in the log. */
	bool resent;
	uint64_t number;   /* the request's number within this mount */
	uint64_t claim;    /* id of the ticket's hold, or of the claim that the event names */
	unsigned renewals; /* number of unanswered requests to renew the hold */
	void *request;
	/* The answer to a grant waits until this host's file caches are up to date. The callback that checks this keeps its
	 * progress here, starting from 0. */
	uint64_t turn;
	struct race race;
	struct outcome outcome;
	size_t len;
	char bytes[]; /* the serialized proposal, `len` bytes */
};

/* Delays the next batch briefly, so that more proposals can share one commit. */
struct gather {
	/* A release that is not urgent stays queued until this time, to share a batch with the next request. 0 if it need
	 * not wait. */
	uint64_t due_ns;
	/* Number of processes that have just got a lock and sent no request since. The batch waits briefly for their
	 * requests. */
	unsigned awaited;
	uint64_t began_ns;  /* when the current wait for new holders' requests began */
	uint64_t until_ns;  /* when to stop waiting for new holders' requests */
	uint64_t closed_ns; /* when a local process last closed a hold */
	/* True if the last proposal asked for a lock right after a close. A process is then probably locking in a loop, so
	 * its next release waits to share a batch with its next request. */
	bool returns;
};

#define RIVAL_ROWS 256

/* Records when this host last saw other mounts' requests with the option `latest`, in one row per user and lock names.
 * This host's older requests with that option must not replace those requests. */
struct rivals {
	struct rival_row {
		uint64_t key;
		/* When this host last learned of another mount's request with `latest` whose user and names hash to
		 * `key`. */
		uint64_t seen_ns;
	} rows[RIVAL_ROWS];
	/* When this host last learned of requests with `latest` that `rows` may lack, because a load skipped their
	 * batches or their row was reused. */
	uint64_t missed_ns;
	/* True if a request with `latest` has arrived, here or from another mount, that rivals_run() has yet to check. */
	bool due;
};

struct requests {
	struct tree by_number; /* all tickets whose `request` is set */
	struct list queue;     /* tickets that are not sent yet */
	struct list decided;   /* tickets that have an outcome but are not answered yet */
	struct timers timers;
	/* Ids of the files that were open when the server restarted. The new server must not release their locks. */
	struct handles {
		ARRAY(uint64_t);
	} handles;
	struct gather gather;
	struct rivals rivals;
	/* `waiting` counts the sent claims that may wait for a busy lock and have no outcome yet. `silent` counts the
	 * tickets for which no process expects an answer. */
	unsigned waiting, silent;
	/* True if there was no memory to queue a proposal that ends a claim. The host must then end its session, or the
	 * claim would stay forever. */
	bool starved;
	struct list catch_ups; /* requests waiting for this host to catch up with the log */
};

/* Look up a ticket by its number, or by the id of its hold. Both return NULL if there is no such ticket. */
struct ticket *ticket_find(const struct cluster *cluster, uint64_t number);
struct ticket *ticket_of_hold(const struct cluster *cluster, uint64_t id);

/* Returns the first ticket whose number is above `number`, or NULL. Skips tickets without a request. A loop over this
 * function may add and remove tickets. */
struct ticket *ticket_after(const struct cluster *cluster, uint64_t number);
#define tickets_each(ticket, cluster)                                                              \
	for (uint64_t at_ = 0; (ticket = ticket_after(cluster, at_)) && (at_ = ticket->number);)

/* Creates a ticket for `proposal` and queues it last for sending. Returns NULL if out of memory. */
struct ticket *ticket_create(struct cluster *cluster, const struct proposal *proposal);
void ticket_destroy(struct cluster *cluster, struct ticket *ticket);

/* Sets the ticket's state and moves the ticket to that state's list. No other function may change the state. */
void ticket_set_state(struct cluster *cluster, struct ticket *ticket, enum ticket_state state);

/* Detaches the request from a ticket and stops the ticket's timer. A queued proposal is still sent, but not answered. */
void ticket_silence(struct cluster *cluster, struct ticket *ticket);

/* Fails the ticket's request with `err` without waiting for its outcome. If a claim that may wait or a lease request was
 * already sent, withdraws it. An unlock or a clock tick gets OK instead of `err`. The caller must not use the ticket again. */
void ticket_abort(struct cluster *cluster, struct ticket *ticket, enum err err);

/* Answers the request of a DECIDED ticket with its outcome. The ticket then becomes HOLDING or is freed. */
void ticket_give(struct cluster *cluster, struct ticket *ticket);

/* Marks a HOLDING ticket as LOST and notifies the holder. Does nothing in any other state. */
void ticket_lose(struct cluster *cluster, struct ticket *ticket);

/* Returns a hash of the user and the names of a claim with `latest`. */
uint64_t rival_key(const struct event *event);

/* Starts tracking a new ticket whose `proposal` has the option `latest`. Holds the ticket back for one batch, and sets
 * the time after which another mount's competing request makes it fail. */
void race_begin(struct cluster *cluster, struct ticket *ticket, const struct proposal *proposal);

/* Releases the queued requests with the option `latest` that were held back (RACE_HELD). They may be sent in the batch
 * after the one that is being built. */
void races_start(struct cluster *cluster);

/* Fails with ERR_LOG each request with the option `latest` that is not in the log yet, if another mount may have
 * committed a newer request for the same user and names. */
void rivals_run(struct cluster *cluster);

/* After the grant of hold `id`, delays the next batch briefly: the new holder will probably send another request. Does
 * nothing if a process waits for the lock. */
void gather_grant(struct cluster *cluster, uint64_t id);

/* Decides whether the next batch may still wait for more proposals, now that `event` has been queued. `first` is true if the
 * queue was empty before. */
void gather_propose(struct cluster *cluster, const struct event *event, bool first);

/* Returns true if the queue has waited long enough for more proposals. */
bool gather_is_over(struct cluster *cluster);

/* Delays the answer to `request` until this host has applied every batch committed so far, so that the process sees current
 * state. The request fails if that takes too long, or at once if `outage` is OUTAGE_ALL (etcd answers nothing). Returns OK
 * or ERR_NO_MEMORY. */
enum err catch_up_add(struct cluster *cluster, void *request, enum outage outage);

/* Frees the requests that still wait for this host to catch up with the log, without answering them. Called at shutdown. */
void catch_ups_finish(struct cluster *cluster);

#endif
