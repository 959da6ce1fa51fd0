/* The whole state of a host, for the files of this folder alone. Times are on CLOCK_BOOTTIME. */
#ifndef FS_REPLICA_H
#define FS_REPLICA_H

#include "cluster.h"
#include "core/base/list.h"
#include "core/base/timer.h"
#include "machine.h"

#define KEY_ROOM 160
#define CHARTER_LEN 64 /* bytes of the value of the key "id" */
#define CHAINS 1024    /* batches after which this host's chain is kept, to compare */

/* A call that is repeated at one member after another until it has a reply. */
struct errand {
	uint64_t id; /* 0: there is none */
	uint64_t due_ns;
	unsigned tries;
};

/* A checkpoint in etcd. With `count` 0 it is the cluster's beginning, which has no parts. */
struct mark {
	uint64_t revision, count, seq, size, hash;
	uint64_t part_size; /* in its keys, so that the parts of two writers always fit together */
};

/* The value of a cluster's pointer. etcd keeps the history from the older checkpoint on, so that a host that was away for a
 * moment gets all lines. */
struct pointer {
	struct mark older, newer;
};

#define POINTERS "lokt/@checkpoints/" /* the pointers of all clusters in this etcd */
#define POINTERS_END "lokt/@checkpoints0"
#define POINTER_LEN (12 * 17)

/*
 * phase     the host                                          leads to
 * JOINING   has no session and asks for one                   GREETING
 * FENCING   fills the slot of the previous server's batch     GREETING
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
	unsigned member;         /* that replied last */
	char charter[CHARTER_LEN + 1];
	char id_key[KEY_ROOM], log_key[KEY_ROOM], pointer_key[KEY_ROOM];
	char trouble[320];
	bool loaded, resumed, leaving;

	struct {
		enum phase phase;
		uint32_t number;     /* as session::number; 0: not known */
		uint64_t fence;      /* the slot that has to be filled; 0: not known yet */
		uint64_t inherited;  /* session::last when that became known */
		uint64_t greeted_ns; /* until when to wait for the others */
		uint64_t urged_ns;   /* when to send a batch, even an empty one; NEVER */
		struct errand gone;
		bool newcomer; /* it cannot tell by itself whether etcd was restored */
		bool disputed;
	} own;

	/* The one batch that is on its way. */
	struct {
		struct errand errand;
		struct text bytes; /* empty: there is none */
		enum batch_kind kind;
		uint64_t slot, sent_ns;
		bool silent; /* it has proposals without a request */
	} flight;

	struct {
		struct tree by_number; /* of struct ticket: all with a request */
		struct list queue;     /* not sent yet */
		struct list decided;   /* with an outcome that is not given yet */
		struct timers timers;
		struct text handles; /* of uint64_t, from cluster_adopt_file() */
		struct text scratch;
		uint64_t due_ns; /* when the queue has to be sent */
		unsigned waiting,
			silent; /* claims that were sent; queued proposals without a request */
		bool starved;   /* there was no memory for a proposal of this host's own */
	} tickets;

	struct list catch_ups; /* see catch_up.c */

	struct {
		uint64_t id;
		uint64_t due_ns;   /* when to watch anew; NEVER */
		uint64_t heard_ns; /* its start, its last event, or the last probe */
		unsigned member, tries;
		bool verified; /* it began with the last batch that was applied */
		struct errand probe;
		uint64_t probed;     /* machine::count when the probe began */
		uint64_t applied_ns; /* when the last batch was applied */
		struct errand bridge;
		int64_t bridged; /* the revision that it reads */
	} watch;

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
		struct mark mark;
		struct text parts;
		int64_t revision;    /* at which the parts are read */
		uint64_t target;     /* the count to reach; NEVER: not known yet */
		uint64_t useless[2]; /* the revisions of the last checkpoints that failed */
		uint64_t asked_ns;
		bool same_batch, other_batch,
			other_line; /* found at the places that this host remembers */
	} load;

	struct {
		enum {
			STORE_NONE,
			STORE_PARTS,
			STORE_READ,
			STORE_SWITCH,
			STORE_FLOOR,
			STORE_COMPACT
		} step;
		struct errand errand;
		struct text bytes;
		size_t done; /* of those bytes */
		struct pointer pointer;
		int64_t version; /* of the pointer that it replaces */
		int64_t floor;
		bool confirmed;
		uint64_t computed; /* as report::checkpoint */
	} store;

	struct {
		enum { PATROL_POINTER, PATROL_HISTORY, PATROL_ASK } step;
		struct errand errand;
		int64_t revision, version; /* of the last stored checkpoint, and of the pointer */
	} patrol;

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
		uint64_t count, history, seq, h;
	} chains[CHAINS];
};

/* cluster.c */

/* Reads the clocks into cluster::now. */
void clocks_read(struct cluster *cluster);

/* Returns true if a moment has come. Otherwise cluster_run() asks to be called then. */
bool is_due(struct cluster *cluster, uint64_t when_ns);

/* Tells the operator, unless it was the last thing said. Warnings and errors become cluster_trouble(). */
void cluster_say(struct cluster *cluster, int priority, const char *format, ...)
	__attribute__((format(printf, 3, 4)));

/* Begins an errand that is due after `delay_ns`. Replies to the one before are ignored from now on. */
void errand_begin(struct cluster *cluster, struct errand *errand, uint64_t delay_ns);

/* Returns true if its call has to be sent, or sent again. */
bool errand_is_due(struct cluster *cluster, const struct errand *errand);

/* Sends its call. `size` is the bytes that it moves, which take their time. */
void errand_send(
	struct cluster *cluster, struct errand *errand, struct etcd_call *call, size_t size);

/* Returns a transaction that fails in another cluster, and in an etcd that has lost batches. It has two comparisons. */
struct etcd_call txn_guarded(const struct cluster *cluster);

/* session.c */

/* Returns this host's session in the machine, or NULL. */
struct session *own_session(const struct cluster *cluster);

/* Returns the version of the rules in this host's machine. */
uint32_t own_rules(const struct cluster *cluster);

/* Returns the deadline that follows from the last batch of that session. */
uint64_t own_deadline(const struct session *session);

/* Returns true if this host may grant. Reads the clock. */
bool own_may_grant(const struct cluster *cluster);

/* Gives the session up, with all holds. own_end() asks for no other one. */
void own_lose(struct cluster *cluster, const char *why);
void own_end(struct cluster *cluster);

/* Gives the session up if its deadline has passed. */
void own_expire(struct cluster *cluster);

/* Takes in what the machine says about the session, after a batch or a load. */
void own_update(struct cluster *cluster);

/* Advances the phase. */
void own_run(struct cluster *cluster);

/* commit.c */

/* Makes sure that a batch is sent within `delay_ns`. */
void commit_urge(struct cluster *cluster, uint64_t delay_ns);

/* Forgets the batch that is on its way. */
void commit_drop(struct cluster *cluster);

/* Sends and repeats batches, and ends the sessions of silent hosts. */
void commit_run(struct cluster *cluster);

/* queue.c */

void tickets_init(struct cluster *cluster);
void tickets_finish(struct cluster *cluster);

/* Queues a proposal of this host's own before all others. */
void tickets_push(struct cluster *cluster, const struct event *event);

/* Returns the most bytes that the proposals of the next batch have, and moves them from the queue into it. */
size_t tickets_size(const struct cluster *cluster);
void tickets_take(struct cluster *cluster, size_t size, struct text *proposals);

/* answers.c and reconcile.c */

/* Returns report::settled. */
uint64_t tickets_settled(const struct cluster *cluster);

/* Takes an outcome of this host's session. */
void tickets_decide(struct cluster *cluster, const struct outcome *outcome);

/* Finds the outcomes that came while the machine was loaded. */
void tickets_catch_up(struct cluster *cluster);

/* Compares the session's claims with the requests and holds of a new server. */
void tickets_reconcile(struct cluster *cluster);

/* The session is over: holds are lost, waiters queue again, and requests that may have been committed fail. */
void tickets_lose(struct cluster *cluster);

/* Ends all waits with `err`, and with `all` the other requests too. */
void tickets_refuse(struct cluster *cluster, enum err err, bool all);

/* Gives the answers that had to wait, fires timers, and yields the holds that others have broken. */
void tickets_run(struct cluster *cluster);

/* catch_up.c */

/* Has a request wait until this host has caught up. Returns OK or ERR_NO_MEMORY. */
enum err catch_up_add(struct cluster *cluster, void *request);

/* Returns true if such a request still has to learn how long the log is, and takes that from the reply to a probe. */
bool catch_ups_need_probe(const struct cluster *cluster);
void catch_ups_probed(struct cluster *cluster, const struct etcd_reply *reply);

/* Answer the requests whose wait is over, and free all without an answer. */
void catch_ups_run(struct cluster *cluster);
void catch_ups_finish(struct cluster *cluster);

/* follow.c */

/* Watches the log from the last batch of a machine that was just loaded. */
void follow_begin(struct cluster *cluster);

/* Take an event of the watch, and the replies to a probe and to watch::bridge. */
void follow_receive(struct cluster *cluster, const struct etcd_reply *reply);
void follow_probed(struct cluster *cluster, const struct etcd_reply *reply);
void follow_bridged(struct cluster *cluster, const struct etcd_reply *reply);
void follow_run(struct cluster *cluster);

/* Notes for the next server how far the machine has come. */
void follow_remember(struct cluster *cluster);

/* Returns false, after leaving the cluster, if the next batch needs newer rules than this host knows. */
bool follow_knows_rules(struct cluster *cluster, const struct machine *machine);

/* Passes the new lines on. */
void audit_flush(struct cluster *cluster);

/* dispute.c */

/* Returns true if the sender of a batch has applied other batches than this host. One of the two has missed a restore. */
bool history_differs(const struct cluster *cluster, struct bytes bytes);

/* Keeps this host's chain after a batch, and compares it with that of the batch's sender, which may be NULL. */
void chains_compare(struct cluster *cluster, struct session *sender, const struct batch *batch);

/* load.c */

/* Reads the state from etcd anew, after `delay_ns`. The session continues if it can. */
void load_begin(struct cluster *cluster, uint64_t delay_ns);

/* Tries the other checkpoint, since this one is damaged or the history after it is compacted. */
void load_skip(struct cluster *cluster);

/* Compares the loaded machine with what this host remembers, and puts it to use once it has caught up. */
void load_progress(struct cluster *cluster);

void load_receive(struct cluster *cluster, const struct etcd_reply *reply);
void load_run(struct cluster *cluster);

/* restore.c */

/* Returns true if a machine that was just loaded lacks something that this host has seen. `lines_lost`: its audit log says so. */
bool history_is_lost(const struct cluster *cluster, const struct machine *loaded, bool lines_lost);

/* Gives the session up. The next join reports the restore, unless another host has done so. */
void restore_note(struct cluster *cluster);

/* patrol.c */

/* Asks the hosts that have the state to store a checkpoint, if the pointer still has this version. */
void checkpoint_ask(struct cluster *cluster, struct errand *errand, int64_t version);

/* Checks soon whether the last checkpoint can still be loaded. */
void patrol_hurry(struct cluster *cluster);

void patrol_receive(struct cluster *cluster, const struct etcd_reply *reply);
void patrol_run(struct cluster *cluster);

/* checkpoint.c */

/* Write and read a pointer. Reading returns false if it is none. */
void pointer_write(const struct pointer *pointer, char text[POINTER_LEN + 1]);
bool pointer_read(struct pointer *pointer, const struct etcd_reply *reply);

/* Writes the key of the part of a checkpoint that begins at `offset`. */
void part_key(
	const struct cluster *cluster, const struct mark *mark, size_t offset, char key[KEY_ROOM]);

/* Computes a checkpoint if this batch made one due, and notes whether its sender confirms one. */
void checkpoint_note(
	struct cluster *cluster, const struct session *sender, const struct batch *batch);

/* Gives up the checkpoint that is being stored. */
void checkpoint_drop(struct cluster *cluster);

void checkpoint_receive(struct cluster *cluster, const struct etcd_reply *reply);
void checkpoint_run(struct cluster *cluster);

/* quota.c */

/* Returns true if files must not grow, to leave etcd's last room to the heartbeats. */
bool quota_is_tight(const struct cluster *cluster);

void quota_receive(struct cluster *cluster, const struct etcd_reply *reply);
void quota_run(struct cluster *cluster);

#endif
