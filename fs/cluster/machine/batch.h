/* Declares the batch, which is one record of the cluster's log in etcd. A batch has a host's report on its own state,
 * and the requests of that host's processes. Every host applies every batch, and so computes the same state and the
 * same audit log.
 *
 * The sender is the host that built the batch. The rules version is the version of the cluster's protocol, see rules.h. */
#ifndef FS_BATCH_H
#define FS_BATCH_H

#include "pack.h"
#include "proposal.h"

#define HOST_NAME_ROOM 65

#define CLOCK_MAX (1ULL << 62)    /* largest valid time in ns, so that sums cannot overflow */
#define WALL_MAX 9000000000000ULL /* largest valid wall time in ms; in ns it fits into 63 bits */

/* Identifies a session by its mount and by how many joins that mount has attempted. An id is never reused. */
struct session_id {
	uint64_t mount;   /* random id of the mount */
	uint32_t ordinal; /* which join attempt began the session, counting from 1 */
};

/* The identity that a host announces when it joins. */
struct host_card {
	char name[HOST_NAME_ROOM];
	uint64_t id;     /* random id of the host, kept in its state directory */
	uint64_t boot;   /* hash of the kernel's boot id, to detect a reboot */
	uint32_t ttl_ms; /* how long the host may be silent before others end its session */
};

/* The sender's clocks and its progress in the log, included in every batch. */
struct report {
	uint32_t rules;   /* newest rules version that the sender supports */
	uint64_t sent_ns; /* the sender's CLOCK_BOOTTIME when it built the batch */
	uint64_t time_ns; /* the sender's estimate of the cluster's time */
	int64_t wall_ms;  /* the sender's wall clock */
	uint64_t applied; /* number of batches that the sender has applied */
	uint64_t history; /* combined hash of the applied batches, to detect diverging logs */
	uint64_t seq, h;  /* number and hash of the last line in the sender's audit log */
	/* Number of batches whose outcomes the sender has all passed on to its processes. The cluster can forget those
	 * outcomes. */
	uint64_t settled;
	/* Hash of the last checkpoint that the sender computed. Another host checks its own copy against this hash before
	 * storing it. */
	uint64_t checkpoint;
};

/* Identifies a checkpoint in etcd. The checkpoint has the state after the first `count` batches. `revision` is the etcd
 * revision of the last of these batches, and `seq` is the number of the last audit line. `size` and `hash` describe the
 * checkpoint's bytes. If `count` is 0, the mark stands for the empty initial state, which is not stored. */
struct checkpoint_ref {
	uint64_t revision, count, seq, size, hash;
	/* The checkpoint is stored in parts of this many bytes. Each part's etcd key includes the size, so parts of
	 * different sizes never mix. */
	uint64_t part_size;
};

enum batch_kind {
	BATCH_EVENTS, /* carries requests; without any, it only keeps the session alive */
	BATCH_JOIN,   /* begins the sender's session, and ends earlier sessions of the same mount */
	BATCH_LEAVE,  /* ends the sender's session */
	BATCH_GONE,   /* ends the session of another host that has been silent for its TTL */
	BATCH_ASK,    /* asks for a new checkpoint; sent by a host that cannot load the state */
	/* Announces that a checkpoint is stored in etcd. Has no sender, and exists since rules version 2. */
	BATCH_STORED,
};

struct batch {
	enum batch_kind kind;
	struct session_id sender;
	struct report report;
	/* How long the sender had this batch before sending this copy, which may be a retry. Hosts add this delay to the
	 * times in the report. Exists since rules version 2. */
	uint32_t waited_ms;
	struct host_card card; /* BATCH_JOIN: the joining host */
	/* BATCH_JOIN: the sender's epoch, a number that rises with each restore of etcd from a backup. A value above the
	 * cluster's epoch reports a new restore. */
	uint32_t epoch;
	struct session_id gone;       /* BATCH_GONE: the session to end */
	struct checkpoint_ref stored; /* BATCH_STORED: the checkpoint that is now in etcd */
	/* The numbers of the removed files that the sender still has open. The cluster keeps these files until no host
	 * lists them. */
	struct bytes pins;
	struct bytes proposals; /* the encoded requests, each preceded by its length */
	/* The fields below exist since rules version 2. */
	bool asks; /* true if the sender asks for a new checkpoint */
	/* What the sender learned from the keep-alives that idle hosts write outside the log, such as which hosts are
	 * overdue. beat_scan.c has the format. */
	struct bytes beat_scan;
	bool ephemeral; /* true to delete the sender's run/ files after its last session */
};

/* These encode or decode a batch or one of its parts, depending on whether `pack` writes or reads. */
void batch_pack(struct pack *pack, struct batch *batch);
void session_id_pack(struct pack *pack, struct session_id *id);
void card_pack(struct pack *pack, struct host_card *card);
void checkpoint_ref_pack(struct pack *pack, struct checkpoint_ref *mark);
void report_pack(struct pack *pack, struct report *report);

/* Records in an encoded batch how long ago it was built (batch::waited_ms), so that a retry does not carry an outdated
 * time. Measures on both CLOCK_BOOTTIME and the wall clock, and uses the smaller result. The batch grows by at most 6
 * bytes. */
void batch_stamp(struct text *bytes, struct now now);

/* hash_bits() parses up to 16 hex digits as a number. hash_of() returns a 64-bit hash of `bytes`. */
uint64_t hash_bits(const char *hex);
uint64_t hash_of(struct bytes bytes);

#endif
