/* A proposal is one request of a process, in the form in which a host sends it to the cluster's log. Every host then
 * applies the request to its lock engine as an event. A claim is a request for a lock or a lease. A session is one period
 * of a host's membership in the cluster. */
#ifndef FS_PROPOSAL_H
#define FS_PROPOSAL_H

#include "core/state/event.h"
#include "pack.h"

/* A proposal can list a process with its ancestors, and the locks that a waiter's process holds (for deadlock detection).
 * These are the longest lists that a host sends. Further entries are dropped. */
#define PROPOSAL_FAMILY 64
#define PROPOSAL_HOLDS 256

/* How a write request (EVENT_WRITE) changes its file. `data` and `offset` are members of the proposal. */
enum edit {
	EDIT_WRITE,    /* writes `data` at `offset` */
	EDIT_APPEND,   /* appends `data` to the file */
	EDIT_TRUNCATE, /* sets the file's size to `offset` */
	EDIT_OPEN,     /* writes nothing; an open that delays the file's pending deletion */
};

/* An event that is not yet committed. The event's time and the sender's host number are not sent. Each host fills
 * them in when it applies the event. */
struct proposal {
	struct event event;
	/* Identifies the request among those of the sender's mount, so that the result reaches the right process. A
	 * claim's id is made from this number. Below 2^44, or 0 for none. */
	uint64_t ticket;
	enum edit edit;
	uint64_t offset;
	struct bytes data; /* the bytes to write, or the target of a new symbolic link */
	/* Which of a file's mode, owner, group and times to change, as GIVEN_* bits from core/rules/write.h. The other
	 * attributes keep the values that they have when the event is applied, since another host may change them first. */
	unsigned sets;

	/* The remaining members stay on this host and are not written to the log. */
	/* The ordinal of the session that the request depends on, or 0 for none. A mount's Nth attempt to join gets
	 * ordinal N. For example, a write under a lock names the session in which the lock was granted. If that session has
	 * ended, the lock is lost and the write is refused. */
	uint32_t relies;
	uint64_t waited_ns; /* how long the daemon has kept the request before it proposes it */
	bool resent; /* true if resent after a server restart; it may already be in the log */
};

/* Storage for the strings, structs and arrays that a proposal's event points to. */
struct proposal_room {
	struct spec spec;
	struct change change;
	struct settings settings;
	char owner[OWNER_MAX + 1], name[SPEC_MAX + 1], why[DETAIL_MAX + 1];
	struct process_id family[PROPOSAL_FAMILY];
	uint64_t holds[PROPOSAL_HOLDS];
};

/* Returns true if an event asks for a lock or a lease. */
static inline bool event_is_claim(const struct event *event)
{
	return event->kind == EVENT_ACQUIRE || event->kind == EVENT_LEASE_TAKE;
}

/* Returns true if the event is a claim that may wait in a lock's queue. Such a claim can be interrupted, and the host
 * proposes the claim again after a loss of its session. */
static inline bool event_queues(const struct event *event)
{
	return event->kind == EVENT_ACQUIRE ||
		(event->kind == EVENT_LEASE_TAKE && event->spec->timeout_ms > 0);
}

/* Returns true if the event renews a hold, or sets its reason or its job's outcome. Such an event fails once the hold is
 * lost. */
static inline bool event_needs_hold(enum event_kind kind)
{
	return kind == EVENT_RENEW || kind == EVENT_REASON || kind == EVENT_OUTCOME;
}

/* Returns the oldest version of the cluster's protocol that supports the event. */
uint32_t event_rules(const struct event *event);

/* Serializes a proposal and appends the bytes to `out`. */
void proposal_write(const struct proposal *proposal, struct text *out);

/* Parses a proposal from the log. `host` is the sender's host number. The result points into `room`. Returns false if the
 * proposal is malformed, or if version `rules` of the cluster's protocol does not allow it. */
bool proposal_read(struct bytes bytes, uint32_t host, uint32_t rules, struct proposal *proposal,
	struct proposal_room *room);

#endif
