/* Declares the proposal: one request of a process, in the form in which a host sends it to the cluster's log. Every
 * host then applies the request to its lock engine as an event. */
#ifndef FS_PROPOSAL_H
#define FS_PROPOSAL_H

#include "core/state/event.h"
#include "pack.h"

/* Limits on two lists in a proposal, whose further items are dropped. PROPOSAL_FAMILY limits the list of a process and
 * its ancestors. PROPOSAL_HOLDS limits the list of the locks that a waiter holds, which serves to detect deadlocks. */
#define PROPOSAL_FAMILY 64
#define PROPOSAL_HOLDS 256

/* How a write request (EVENT_WRITE) changes its file. `data` and `offset` are members of the proposal. */
enum edit {
	EDIT_WRITE,    /* writes `data` at `offset` */
	EDIT_APPEND,   /* appends `data` to the file */
	EDIT_TRUNCATE, /* sets the file's size to `offset` */
	/* Only reports that the file is being opened, which postpones the file's deletion if one is pending. */
	EDIT_OPEN,
};

/* An event that is not yet committed. The event's time and the sender's host number are not sent. Each host fills
 * them in when it applies the event. */
struct proposal {
	struct event event;
	/* The request's number within the sender's mount, so that the result reaches the right process. It is below
	 * 2^44, or 0 for none. For a lock or a lease, it also becomes part of the claim's id. */
	uint64_t ticket;
	enum edit edit;
	uint64_t offset;
	struct bytes data; /* the bytes to write, or the target of a new symbolic link */
	/* Says which of a file's mode, owner, group and times to change, as GIVEN_* bits from core/rules/write.h. The
	 * others are left alone, so that the event does not undo another host's concurrent change. */
	unsigned sets;

	/* The remaining members stay on this host and are not written to the cluster's log. */
	/* The session that must still be live for the request to succeed (its session_id::ordinal), or 0 for none. For
	 * example, a write under a lock names the session in which the lock was granted, and is refused if that session
	 * has ended. */
	uint32_t relies;
	/* How long the request had already waited in this host's server before it was proposed. */
	uint64_t waited_ns;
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

/* Returns true for the events that act on an existing hold: a renewal, setting the hold's reason, and reporting a job's
 * result. Such an event fails once the hold is lost. */
static inline bool event_needs_hold(enum event_kind kind)
{
	return kind == EVENT_RENEW || kind == EVENT_REASON || kind == EVENT_OUTCOME;
}

/* event_rules() returns the oldest version of the cluster's protocol that can encode the event, and event_rules_needed() the
 * oldest under which it can succeed. */
uint32_t event_rules(const struct event *event);
uint32_t event_rules_needed(const struct event *event);

/* Serializes a proposal and appends the bytes to `out`. */
void proposal_write(const struct proposal *proposal, struct text *out);

/* Parses a proposal from the log. `host` is the sender's host number. The result points into `room`. Returns false if the
 * proposal is malformed, or if version `rules` of the cluster's protocol does not allow it. */
bool proposal_read(struct bytes bytes, uint32_t host, uint32_t rules, struct proposal *proposal,
	struct proposal_room *room);

#endif
