/* A batch is the unit of the log: a host's report about itself, and the requests of its processes. */
#ifndef FS_BATCH_H
#define FS_BATCH_H

#include "core/state/event.h"
#include "pack.h"

#define HOST_NAME_ROOM 65
#define PROPOSAL_FAMILY 64 /* relatives in one event; further ones are left out */
#define PROPOSAL_HOLDS 256 /* the same for event::holds */

#define CLOCK_MAX (1ULL << 62)    /* nanoseconds, so that sums do not overflow */
#define WALL_MAX 9000000000000ULL /* milliseconds, so that nanoseconds fit into 63 bits */

/* Identifies a session: the n-th of a mount. It is never used again. */
struct session_id {
	uint64_t mount; /* random */
	uint32_t ordinal;
};

/* A host, as it introduces itself. */
struct host_card {
	char name[HOST_NAME_ROOM];
	uint64_t id;     /* random, kept in its state directory */
	uint64_t boot;   /* differs after each boot of its machine */
	uint32_t ttl_ms; /* of its session */
};

/* What a host says about itself in every batch. */
struct report {
	uint32_t rules;      /* the newest that it knows */
	uint64_t sent_ns;    /* its CLOCK_BOOTTIME */
	uint64_t time_ns;    /* its estimate of the cluster's time */
	int64_t wall_ms;     /* its wall clock */
	uint64_t applied;    /* the number of batches that it has applied */
	uint64_t history;    /* machine::history after those */
	uint64_t seq, h;     /* its chain after those: the last line, and 64 bits of its hash */
	uint64_t settled;    /* it has given the answers of so many batches */
	uint64_t checkpoint; /* 64 bits of the hash of the last checkpoint that it computed */
};

/* A checkpoint in etcd. With `count` 0 it is the cluster's beginning, which has no parts. */
struct mark {
	uint64_t revision, count, seq, size, hash;
	uint64_t part_size; /* in its keys, so that the parts of two writers always fit together */
};

enum batch_kind {
	BATCH_EVENTS, /* without proposals it is a heartbeat */
	BATCH_JOIN,   /* begins the sender's session, and ends the earlier ones of its mount */
	BATCH_LEAVE,  /* ends it */
	BATCH_GONE,   /* ends the session of a silent host; takes no serial number of the sender */
	BATCH_ASK,    /* a host without a session needs a new checkpoint */
	BATCH_STORED, /* lands with the pointer to a delta, and has no sender. Since version 2 of the rules */
};

struct batch {
	enum batch_kind kind;
	struct session_id sender;
	struct report report;
	/* Between its report and the sending of this copy. Since version 2 of the rules. */
	uint32_t waited_ms;
	struct host_card card; /* of BATCH_JOIN */
	uint32_t epoch; /* of BATCH_JOIN: above machine::epoch, it reports that etcd was restored */
	struct session_id gone; /* of BATCH_GONE */
	struct mark stored;     /* of BATCH_STORED */
	struct bytes pins;      /* the numbers of the doomed files that are open on the sender */
	struct bytes proposals; /* each as by pack_bytes() */
	bool asks;           /* for a checkpoint, as BATCH_ASK does. Since version 2 of the rules */
	struct bytes survey; /* of the beats, see survey.c. Since version 2 of the rules */
	bool ephemeral; /* the sender's files in run/ end with it. Since version 2 of the rules */
};

/* What an EVENT_WRITE does to the file change::node. */
enum edit {
	EDIT_WRITE,    /* `data` at `offset` */
	EDIT_APPEND,   /* `data` at its end */
	EDIT_TRUNCATE, /* to `offset` bytes */
	EDIT_OPEN,     /* nothing, but keeps a doomed file */
};

/* An event on its way to the log. The log gives it its time, and the sender's number as the host of its processes. */
struct proposal {
	struct event event;
	/* Identifies its request within the mount, below 2^44; 0: there is none. A claim gets it as its number. */
	uint64_t ticket;
	enum edit edit;
	uint64_t offset;
	struct bytes data; /* also the target of a new symbolic link */
	/* As for write_keep(); another host may change the other attributes meanwhile. */
	unsigned sets;

	/* Not sent. */
	/* The ordinal of the session in which its descriptor got a lock; 0: it has none. */
	uint32_t relies;
	bool resent; /* the previous server may have proposed it */
};

/* The texts and lists that the event of a proposal points to. */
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

/* Returns true if such an event may wait in a queue. It can be interrupted, and is proposed again in the next session. */
static inline bool event_queues(const struct event *event)
{
	return event->kind == EVENT_ACQUIRE ||
		(event->kind == EVENT_LEASE_TAKE && event->spec->timeout_ms > 0);
}

/* Returns the least version of the rules that knows an event. */
uint32_t event_rules(const struct event *event);

/* Write or read a batch, and its parts. */
void batch_pack(struct pack *pack, struct batch *batch);
void session_id_pack(struct pack *pack, struct session_id *id);
void card_pack(struct pack *pack, struct host_card *card);
void mark_pack(struct pack *pack, struct mark *mark);
void report_pack(struct pack *pack, struct report *report);

/* Sets batch::waited_ms in a batch that is written already, by the slower of the sender's clocks. It grows by at most 6 bytes. */
void batch_stamp(struct text *bytes, struct now now);

/* Appends a proposal to `out`. */
void proposal_write(const struct proposal *proposal, struct text *out);

/* Reads a proposal of the host with this number. Returns false if no host can have made it under these rules. */
bool proposal_read(struct bytes bytes, uint32_t host, uint32_t rules, struct proposal *proposal,
	struct proposal_room *room);

/* Returns 64 bits of a hash that is written in hex digits, and of the hash of some bytes. */
uint64_t hash_bits(const char *hex);
uint64_t hash_of(struct bytes bytes);

#endif
