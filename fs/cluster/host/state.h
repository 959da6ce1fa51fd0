/* The whole state of a host, for the files of this folder alone. Times are on CLOCK_BOOTTIME. */
#ifndef FS_REPLICA_STATE_H
#define FS_REPLICA_STATE_H

#include "fs/cluster/cluster.h"
#include "core/base/list.h"
#include "core/base/timer.h"
#include "fs/cluster/machine/machine.h"

#define KEY_ROOM 160
#define CHARTER_LEN 64        /* bytes of the value of the key "id" */
#define YIELD_NS (10 * MS)    /* between two calls of a checkpoint that would hold up commits */
#define WAITING_NS (500 * MS) /* a waiter's host checks a watch that is silent for so long */
#define REPEAT_NS (100 * MS)  /* the least wait before a call is repeated */
#define CHAINS 1024           /* batches after which this host's chain is kept, to compare */

#define SIGNS 3 /* heartbeats or beats in one TTL */
/* A stale name in run/ keeps others from creating it. While it waits for reports, a longer TTL counts as this one. */
#define HASTE_NS (10000 * MS)
#define BEAT_LEN 33 /* bytes of a beat: report::settled and report::applied, in hex digits */
/* A beat moves the deadline by a multiple of this. So the deadline still shows a new server which batch was the last. */
#define BEAT_STEP_NS 999983

/* The folders of the two keys of a session. */
#define SESSIONS "sessions"
#define BEATS "beats"

/* A call that is repeated at one member after another until it has a reply. */
struct errand {
	uint64_t id; /* 0: there is none */
	uint64_t due_ns;
	uint64_t wait_ns, waited_ns; /* as planned after the last call, and after those before it */
	uint64_t moved_ns;           /* when the last call was sent, or was last seen on its way */
	unsigned tries, member;      /* `member`: of the last call */
	bool hurried;                /* that call came early, since the one before had failed */
};

/* The value of a cluster's pointer. The log is kept from the older checkpoint on, so that a host that was away for a moment
 * gets all lines. */
struct pointer {
	struct mark older, newer;
	bool complete; /* the batches since the newer one have entries, so etcd's history is not needed */
};

/* The last batch of a log. */
struct log_end {
	uint64_t count;
	int64_t revision;
	uint64_t hash;
};

#define LOG_HASH_LEN 17 /* bytes of the log's key, if they are a hash */

/* The texts that txn_append() adds to a call. */
struct entry_room {
	char key[KEY_ROOM], hash[LOG_HASH_LEN + 1];
};

#define POINTERS "lokt/@checkpoints/" /* the pointers of all clusters in this etcd */
#define POINTERS_END "lokt/@checkpoints0"
#define POINTER_ROOM (13 * 17 + 1)

/*
 * phase     the host                                          leads to
 * JOINING   has no session and asks for one                   GREETING
 * FENCING   fills the serial of the previous server's batch     GREETING
 * GREETING  waits for the others to answer its join           SERVING
 * SERVING   commits proposals
 * ENDED     does nothing any more
 *
 * All lead to JOINING when the session is lost, and to ENDED.
 */
enum phase { PHASE_JOINING, PHASE_FENCING, PHASE_GREETING, PHASE_SERVING, PHASE_ENDED };

struct cluster {
	struct cluster_config config;
	struct cluster_ops ops;
	struct membership *membership;
	struct machine *machine; /* owned; serves reads, even while the next one is loaded */
	struct now now;          /* when the clocks were last read */
	uint64_t wake_ns;        /* the result of cluster_run() */
	uint64_t calls;          /* the last id of a call */
	uint64_t repeats;        /* calls that were sent again */
	unsigned member;         /* that replied last */
	int64_t revision;        /* etcd's, in that reply */
	char charter[CHARTER_LEN + 1];
	char id_key[KEY_ROOM], log_key[KEY_ROOM], pointer_key[KEY_ROOM];
	char log_end_key[KEY_ROOM]; /* the first one after the log's key and its entries */
	char trouble[320];
	bool loaded, resumed, leaving;
	/* The count of the last batch that may have no entry; 0: a checkpoint covers it. */
	uint64_t history_needed;
	uint64_t last_bare; /* the count of the last batch that has no entry */

	struct {
		enum phase phase;
		uint32_t number;      /* as session::number; 0: not known */
		uint64_t fence;       /* the serial that has to be filled; 0: not known yet */
		uint64_t inherited;   /* session::last when that became known */
		uint64_t greeting_ns; /* since when it waits for the others */
		uint64_t urged_ns;    /* when to send a batch, even an empty one; NEVER */
		struct errand gone;
		uint32_t silent;      /* the number of the session which that errand ends */
		uint64_t stuck_ns;    /* since when it has tried in vain to commit or to load */
		unsigned stuck_calls; /* since then, weighted by their waits; 0: it is not stuck */
		bool newcomer;        /* it cannot tell by itself whether etcd was restored */
		bool disputed;
		uint64_t losses;  /* of sessions */
		uint64_t lost_ns; /* when it lost the last one, or when this server began */
		bool probes; /* it joins once etcd answers, since a join that waits inside etcd has an old date */
	} own;

	struct {
		uint64_t round_ns; /* how long transactions have taken of late */
		uint64_t measured,
			took_ns; /* the id and the time of the last one; 0: there was none */
	} pace;

	/* The one batch that is on its way. */
	struct {
		struct errand errand;
		struct text bytes; /* empty: there is none */
		enum batch_kind kind;
		uint64_t serial, sent_ns;
		struct text proposals; /* that have left the queue and are not in the log yet */
		size_t taken, most; /* bytes of those in this batch, and in any that has several */
		/* `sent_ns` of a batch for this serial that etcd found too large; 0. */
		uint64_t refused_ns;
		bool silent; /* some of those proposals have no request */
	} flight;

	/* The one beat that is on its way. There is none while a batch is. */
	struct {
		enum { BEAT_NONE, BEAT_SENT, BEAT_LANDED } step;
		struct errand errand;
		uint64_t sent_ns;
		uint64_t wary_ns; /* the elders do not count as silent before this */
		uint64_t sure_ns; /* `sent_ns` of the last one that has counted */
		char value[BEAT_LEN + 1];
		struct log_end end; /* when it landed */
		bool allowed; /* the last batch came after the rules rose, so whoever ends the session looks for a beat */
	} beat;

	/* The last read of the others' beats. */
	struct {
		struct errand errand;
		uint64_t reads; /* so far */
		uint64_t count; /* machine::count when it began */
		uint64_t began_ns, ended_ns;
		int64_t next; /* the revision at which its next page begins */
		bool untold;  /* the next batch has a survey */
	} survey;

	struct {
		struct tree by_number; /* of struct ticket: all with a request */
		struct list queue;     /* not sent yet */
		struct list decided;   /* with an outcome that is not given yet */
		struct timers timers;
		struct handles {
			ARRAY(uint64_t);
		} handles; /* from cluster_adopt_file() */
		struct text scratch;
		uint64_t due_ns; /* when the queue has to be sent */
		unsigned waiting,
			silent; /* claims that were sent; queued proposals without a request */
		bool starved;   /* there was no memory for a proposal of this host's own */
	} tickets;

	struct list catch_ups; /* see catch_up.c */

	struct {
		uint64_t id;
		uint64_t due_ns;    /* when to watch anew; NEVER */
		uint64_t heard_ns;  /* its start, its last event, or the last probe */
		uint64_t waited_ns; /* between its failures since the last event */
		uint64_t busy_ns; /* it is receiving a large event, and is left alone until then */
		unsigned member, tries;
		bool verified; /* it began with the last batch that was applied */
		struct errand probe;
		uint64_t probed;     /* machine::count when the probe began */
		uint64_t applied_ns; /* when the last batch was applied */
		int64_t announced; /* the revision of the next batch, if its entry is the next event */
	} watch;

	struct {
		struct errand errand;
		int64_t revision,
			next;   /* at which the log's key is read, and where the next page begins */
		unsigned limit; /* of that page; 0: the log's key is not read yet */
		struct log_end end, reached; /* by that key, and by the entries so far */
		struct text entries;         /* each with its revision */
		bool searches; /* it looks for the machine's last batch at any revision */
	} bridge;

	struct {
		enum {
			LOAD_NONE,
			LOAD_CHARTER,
			LOAD_FOUND,
			LOAD_POINTER,
			LOAD_PARTS,
			LOAD_REPLAY
		} step;
		struct errand errand;
		struct machine *machine; /* owned */
		struct mark mark;        /* of the checkpoint */
		/* Of the delta that is being read: that one, or one of its bases. */
		struct mark piece;
		struct text parts; /* of all deltas so far */
		size_t start;      /* of that delta in them */
		uint64_t floor;    /* see delta_base() */
		bool damaged;      /* the newer checkpoint is, so this host asks for a whole one */
		int64_t revision;  /* at which the charter was read */
		uint64_t stored;   /* the count of the newer checkpoint */
		uint64_t target;   /* the count to reach; NEVER: not known yet */
		uint64_t useless[2]; /* the revisions of the last checkpoints that failed */
		uint64_t asked_ns;
		uint64_t steps, most_steps; /* of this attempt, and of the one that got furthest */
		bool same_batch, other_batch,
			other_line; /* found at the places that this host remembers */
	} load;

	struct {
		enum { STORE_NONE, STORE_PARTS, STORE_READ, STORE_SWITCH } step;
		struct errand errand;
		struct text bytes;
		size_t done; /* of those bytes */
		struct pointer pointer;
		int64_t version; /* of the pointer that it replaces */
		uint64_t floor,
			kept; /* the count of the first checkpoint, and the revision of the first entry, that stay */
		bool delta, compacts;
		bool confirmed;
		uint64_t span; /* revisions since the checkpoint before; 0 under the first rules */
		uint64_t computed; /* as report::checkpoint */
	} store;

	struct {
		struct errand errand;
		/* Nothing is deleted once the pointer has another value. */
		char pointer[POINTER_ROOM];
		uint64_t revision; /* of the first entry that stays */
		uint64_t margin;   /* revisions before it, whose entries stay too */
		uint64_t slices;   /* that are deleted one by one before the last attempt */
		bool compacts;
	} cut;

	struct {
		struct errand errand;
		bool wanted;
		int64_t floor; /* up to which it compacts now; 0: it reads the pointers */
		uint64_t kept; /* the oldest revision that a cluster needs; 0: none needs any */
		char keeper[CLUSTER_NAME_MAX + 1]; /* that cluster */
	} compaction;

	struct {
		struct errand errand;
		uint64_t due_ns, used, size;
		uint64_t since; /* bytes of batches since `used` was read */
		bool warned;
	} quota;

	struct {
		struct text lines;      /* not passed on yet */
		struct chain_head head; /* the last line, with those */
		bool gap;
	} audit;

	struct {
		bool open;         /* the chain of a live session differs from this host's */
		uint64_t since_ns; /* when `own.disputed` became true */
	} dispute;

	struct {
		/* Each has sent a batch from another log. */
		ARRAY(struct session_id) suspects;
		bool open;         /* one of them has sent a second */
		uint64_t quiet_ns; /* a TTL after the last load */
	} split;

	struct {
		uint64_t count, history, seq, h;
	} chains[CHAINS];
};

#endif
