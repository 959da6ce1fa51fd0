/* The replicated state machine: the lock engine, the sessions, file contents, the cluster's time and the audit log's hash.
 *
 * The same batches produce the same state and the same audit lines on every host. Nothing in this folder reads a clock or
 * knows which host it runs on. A "count" or "batch number" is the position of a batch in the log, starting at 1.
 *
 * A batch is one record of the log. Its proposals are requests, each numbered by a ticket. A claim is a hold, a lease or a
 * wait. A session is a host's membership in the cluster, and a card is the host's identity (struct host_card). A boot is one
 * run of a host's kernel, until it reboots. A beat is a keep-alive outside the log, and a beat scan reads all hosts' beats. A
 * restore resets etcd to a backup. The rules version is the version of the cluster's protocol, see rules.h.
 *
 * The cluster's time is a monotonic clock that only batches advance, so it stops during an outage. A checkpoint is a snapshot
 * of this state. A host's server is its Lokt process. An ephemeral host is one whose files in run/ are deleted when it leaves. */
#ifndef FS_MACHINE_H
#define FS_MACHINE_H

#include "batch.h"
#include "core/base/chain.h"
#include "core/engine.h"
#include "rules.h"
#include "series.h"

#define MS 1000000ULL /* nanoseconds in a millisecond */
/* How far a host's estimate of the cluster's time may be ahead of a batch that starts a TTL, a cooldown or a timeout. Without
 * this limit, a host with a fast clock could make that period expire too early. See machine::anchor. */
#define AHEAD_NS (100 * MS)
/* After joining, a host that has an audit log waits at most TTL / JOIN_SYNC_DIVISOR for other hosts to answer its join.
 * The cluster distrusts a joining host's wall clock for the same time, see session::doubt_ns. */
#define JOIN_SYNC_DIVISOR 20
#define ELDERS 3             /* this many of the oldest hosts do the cluster's housekeeping */
#define LEAD_MAX (1LL << 50) /* limit in ms on a wall clock's offset; prevents overflow */

/* Fencing tokens must keep rising after a restore of etcd, so each restore begins a new epoch: a range of EPOCH_TOKENS tokens.
 * machine::epoch packs two counters:
 *
 *	epoch % EPOCH_RESTORES   the number of restores
 *	epoch / EPOCH_RESTORES   the number of ranges to skip because a user has imported higher tokens
 *
 * After a restore, the first token is the sum of both counters times EPOCH_TOKENS, plus 1. Each host saves the epoch in its
 * state directory, so a restore loses neither counter. */
#define EPOCH_RESTORES 65536
#define EPOCH_TOKENS 1000000000000ULL /* tokens per epoch; more than a cluster ever grants in one */

#define GONE_KEPT 10 /* number of departed hosts that the session table and the status keep */
#define TOMBSTONES 1024
#define BUCKETS 1024

/* The keys by which a session can be looked up: its host number, its mount's id, or its host's id. */
enum session_index { BY_NUMBER, BY_MOUNT, BY_HOST, SESSION_INDEXES };

/* Finds sessions without a search of the whole session table. It has hash buckets for each lookup key, and a list of the live
 * sessions. Each value is a position in the table plus 1, or 0 for none. */
struct table_index {
	uint32_t newest[SESSION_INDEXES][BUCKETS];
	uint32_t first_live, last_live;
};

/* A short record of a recently ended session that was removed from the table. It lets hosts reject a late copy of the
 * session's join, and detect a restore of etcd. Since rules version 2. */
struct tombstone {
	struct session_id id;
	uint64_t serial, joined, ended, ended_ns;
};

/* The result of a proposal. The session keeps it until its host reports the request as answered, so that a restarted server
 * can still answer. */
struct outcome {
	uint64_t ticket;
	uint64_t count; /* number of the batch that decided the proposal */
	enum err err;
	/* The token of a grant, the number of a file, or the id of a renewed or broken hold. */
	uint64_t value;
};

struct outcomes {
	ARRAY(struct outcome);
};

/* The last beat of a session that this host has read from etcd. It shows that the session's host is alive even if that host
 * commits no batches. */
struct beat {
	/* The value of session::serial when this host read the beat. The beat is ignored once the session commits another
	 * batch. */
	uint64_t serial;
	int64_t version;  /* etcd version of the beat's key; 0 if there is no beat */
	uint64_t seen_ns; /* this host's CLOCK_BOOTTIME when it first read this beat */
	uint64_t read;    /* number of this host's last beat scan that saw the session */
	/* The sender has applied `applied` batches, and has answered all requests decided up to batch number `settled`. */
	uint64_t settled, applied;
};

/* Whether a session's keep-alives were overdue, according to the last beat scan in the log. Used only for the status. */
struct told {
	/* When this host applied the batch that reported the scan, on CLOCK_BOOTTIME. 0 if no scan has been reported since
	 * the session's own last batch. */
	uint64_t at_ns;
	uint64_t overdue_ms; /* time since the session's last keep-alive; 0 if not overdue */
	uint64_t applied;    /* number of batches that the overdue host had applied */
};

/* A host's membership in the cluster. An ended session stays in the table while a lease, a freeze or a file refers to it. */
struct session {
	struct session_id id;
	uint32_t number; /* short id that names the host in claims and process ids */
	struct host_card card;
	struct report report; /* the host's clocks and log position in its last batch */
	uint64_t serial;      /* batches the session has committed; its etcd key's version */
	/* Batch numbers of the session's join, its last batch and its end. `ended` is 0 while the session is live. */
	uint64_t joined, last, ended;
	uint64_t last_ns;         /* the cluster's time at the session's last batch or its end */
	int64_t wall_lead_ms;     /* the host's wall clock minus the cluster's time */
	struct outcomes outcomes; /* results that the host may not have delivered, oldest first */
	struct text pins;         /* numbers of the host's open files that await deletion */
	/* Valid only while the table is pruned. `in_use` is true if other state, such as a lease or a file, refers to the
	 * session. `stays` is true if the session is to be kept. */
	bool in_use, stays;
	bool ephemeral; /* true if the host's files in run/ are deleted when it leaves */
	/* The next older session in each hash bucket, and the next live session. Each is a table position plus 1, or 0. */
	uint32_t older[SESSION_INDEXES], next_live;

	/* The next three members serve to correct the wall time after an outage, see wall.c. Since rules version 2. */
	/* Total length of the outages since the host last reported its wall clock. The cluster's time stopped during them, so
	 * this amount was added to the offset of the host's wall clock. */
	int64_t shift_ms;
	/* A joining host's wall clock may be wrong, so the cluster ignores that clock until another host has seen the join.
	 * This is the deadline for that wait, in the cluster's time. The joining host's first batch after the deadline ends
	 * the wait. 0 if the clock is already trusted. */
	uint64_t doubt_ns;
	bool unlogged; /* true until the session's join is written to the audit log */

	/* The remaining members are local observations of this host. They are not in checkpoints, and do not affect the
	 * replicated state. */
	uint64_t heard_ns; /* this host's CLOCK_BOOTTIME when it applied the session's last batch */
	struct beat beat;
	struct told told;
	/* Detects diverging audit logs. `agrees` is the last batch number at which the log of the session's host matched this
	 * host's. `differs` is the batch number since which the logs differ, or 0 if they match. */
	uint64_t agrees, differs;
};

/* A pending request to break a hold. The hold ends only after the holder's host has notified the holding process. */
struct recall {
	uint64_t claim;
	uint32_t uid, host; /* user and host of the process that asked for the break */
	int32_t pid;
	/* True once this host has notified the holder and proposed to end the hold. Not replicated. */
	bool yielded;
};

/* Callbacks that receive a batch's audit lines and request results, in order. They must not change the state machine. */
struct machine_listener {
	void (*line)(void *context, struct bytes line, const struct chain_head *head);
	void (*outcome)(
		void *context, const struct session *session, const struct outcome *outcome);
	void *context;
	/* Called just before the engine gets a request with the option `latest`, which replaces its user's earlier
	 * waiter. May be NULL. */
	void (*latest)(void *context, const struct session *sender, const struct event *event);
};

struct machine {
	struct engine *engine; /* freed by machine_destroy() */
	struct chain chain;
	uint64_t count;   /* number of batches applied; equals the version of the etcd key "log" */
	int64_t revision; /* etcd revision of the last applied batch */
	uint64_t last;    /* hash of the last applied batch */
	uint64_t history; /* combined hash of all applied batches */
	struct now now;   /* the cluster's time; `mono_ns` and `boot_ns` are always equal */
	/* Number of the last batch that corrected the offsets of the hosts' wall clocks for an outage. */
	uint64_t shifted;
	/* The length of an outage is deducted from cooldowns that began before it. A cooldown is known to be that old if its
	 * grant's token is below this value. */
	uint64_t dated;
	/* Keeps an outage that was not measured from shortening cooldowns that began after it. `count` is the number of
	 * the last batch that may have followed such an outage, for example because a clock of its sender had jumped.
	 * `dated` is machine::dated from before that batch. A host that has not reported since then may still report the
	 * outage, and this older `dated` then decides which cooldowns are shortened. */
	struct unmeasured {
		uint64_t count, dated;
	} unmeasured;
	/* Rises with each restore of etcd. Fencing tokens then jump ahead, so that no grant repeats a token from before
	 * the restore. An import can raise the epoch too, see EPOCH_RESTORES. */
	uint32_t epoch;
	/* Nothing is granted until the cluster's time reaches this, since holders from before a restore may still run. */
	uint64_t quiet_ns;
	bool configured;                /* true once any host has set the cluster's settings */
	ARRAY(struct session) sessions; /* the session table, oldest first */
	struct table_index index;
	ARRAY(struct tombstone) tombstones;
	bool joins_logged; /* true if all live sessions' joins are in the audit log; only a cache */
	uint32_t last_number;
	/* Number of the last batch that ended a session of which no record is left. A join from a host that had not applied
	 * that batch is rejected, since it may be a late copy of that session's join. */
	uint64_t forgotten;
	ARRAY(struct recall) recalls;
	/* Files awaiting deletion: unlinked files, and files in run/ of a host that rebooted or was ephemeral. Opens are not
	 * in the log, so a file stays until every host has seen it marked for deletion and has reported it as closed. */
	ARRAY(struct node *) delete_pending;
	uint64_t edits; /* counts writes and truncations, so that the host can refresh its caches */
	struct {
		uint64_t count, time_ns, work;
		int64_t revision;
	} checkpoint; /* the last checkpoint; `work` estimates the cost of replaying later batches */
	struct series series;
	/* The last batch that started a timed period: a TTL, a cooldown or a timeout. Another host whose clock is ahead could
	 * advance the cluster's time and cut the period short. To prevent this, the other hosts set their estimate of the
	 * cluster's time back to at most AHEAD_NS past the time of the last applied batch. */
	struct {
		uint64_t count, time_ns;
		/* Number of the one host that need not set its estimate back: the batch's sender. 0 if every host must. */
		uint32_t host;
	} anchor;

	/* Constants that are chosen when the cluster is created, and are the same on all hosts. */
	char key[CHAIN_KEY];      /* key for the checksums of file contents */
	uint64_t checkpoint_work; /* sets the interval between checkpoints, in bytes of log */

	struct machine_listener listener;
	struct effects *fx; /* owned buffer for the engine's output; empty between steps */
	struct text line;
	bool starved; /* true if an allocation failed; the state must then be reloaded */
};

#define sessions_each(each, machine)                                                               \
	for (struct session *each = NULL; (each = session_after(machine, each));)

/* Loops over all sessions, oldest first. Unlike sessions_each(), this includes the ended ones. */
#define sessions_all(each, machine)                                                                \
	for (struct session *each = NULL; (each = session_next(machine, each));)

/* Loops over the live and ended sessions whose host number, mount id or host id (chosen by `by`) is `key`, newest first. */
#define sessions_with(each, machine, by, key)                                                      \
	for (struct session *each = NULL; (each = session_with(machine, by, key, each));)

/* machine.c */

/* Returns a state machine that has applied no batch, or NULL if out of memory. */
struct machine *machine_create(void);
void machine_destroy(struct machine *machine);

/* Decodes the next batch into `batch`, applies it, and returns the sender's session. Returns NULL if the batch is invalid
 * or has no live sender. Such a batch still advances machine::count, but its proposals are ignored. */
struct session *machine_apply(
	struct machine *machine, struct bytes bytes, int64_t revision, struct batch *batch);

/* step.c */

/* Applies an event to the lock engine, and then any follow-up work that is due at once. Returns the event's result. The result
 * of a request for a lock or a lease is not returned, but stored in the requester's session and passed to the listener. */
struct outcome machine_step(struct machine *machine, struct event *event);

/* Adds a line about a host, such as its join, to the audit log. */
void machine_log(struct machine *machine, enum record_kind kind, uint32_t host, const char *detail);

/* Returns the token that the next grant will get. */
uint64_t machine_next_token(const struct machine *machine);

/* Delivers the result of the request `ticket` from the host with the number `host`. Passes the result to the listener, and
 * keeps it in the host's session for a restarted server. Does nothing if the session has ended. */
void outcome_add(struct machine *machine, uint32_t host, uint64_t ticket, struct outcome outcome);

/* Records that the current batch starts a TTL, a cooldown or a timeout, so that a host whose clock is ahead cannot cut that
 * period short. `host` is the sender's number, which exempts the sender from setting its time back, or 0 to exempt no host. */
void anchor_set(struct machine *machine, uint32_t host);

/* Makes tokens and file numbers jump to the range for `epoch`, so that none from before a restore is used again. */
void machine_begin_epoch(struct machine *machine, uint32_t epoch);

/* table.c */

/* table_link() adds the newest session to the index. table_unlink() removes an ending session from the list of live ones. */
void table_link(struct machine *machine, struct session *session);
void table_unlink(struct machine *machine, const struct session *session);

/* Rebuilds the index. Call this after sessions have moved in the table or their keys have changed. */
void table_index(struct machine *machine);

/* Returns the next session older than `newer` whose host number, mount id or host id (chosen by `by`) is `key`, or NULL.
 * Includes ended sessions. Pass NULL as `newer` to get the newest. */
struct session *session_with(const struct machine *machine, enum session_index by, uint64_t key,
	const struct session *newer);

/* Returns the next live session after `session`, or NULL at the end. Pass NULL to get the oldest. */
struct session *session_after(const struct machine *machine, const struct session *session);

/* Returns the next live or ended session after `session`, or NULL at the end. Pass NULL to get the oldest. */
struct session *session_next(const struct machine *machine, const struct session *session);

/* session_find() looks up a live session by id, and session_numbered() any session by number. Both return NULL if not found. */
struct session *session_find(const struct machine *machine, struct session_id id);
struct session *session_numbered(const struct machine *machine, uint32_t number);

/* Returns true if both cards have the same host id and host name. */
bool card_same_host(const struct host_card *a, const struct host_card *b);

/* Returns true if a later session of the same host has replaced `session`. A live session counts as replaced only once the
 * later one has committed a batch after its join. */
bool session_is_superseded(const struct machine *machine, const struct session *session);

/* Returns the longest TTL of all sessions in the table, including ended ones. */
uint64_t longest_ttl_ns(const struct machine *machine);

/* prune.c */

/* Returns the cutoff for keeping only the GONE_KEPT most recently ended sessions: the number of the batch that ended the
 * earliest of them, or 0 if fewer have ended. If `superseded` is true, counts only sessions whose host has joined again.
 * Otherwise counts only the others. */
uint64_t gone_horizon(const struct machine *machine, bool superseded);

/* These limit the state's growth. sessions_prune() removes ended sessions that are no longer needed, and runs at a join.
 * tombstones_prune() removes the short records left of such sessions once they are too old or too many. */
void sessions_prune(struct machine *machine);
void tombstones_prune(struct machine *machine);

/* Looks for a record that the session `id`, or a later session of the same mount, has ended and left the table. Returns the
 * record of the earliest such session, or NULL. */
const struct tombstone *tombstone_find(const struct machine *machine, struct session_id id);

/* Counts the sessions, recently removed from the table, that joined before batch number `joined` and ended in or after batch
 * number `ended`. A joining host counts them among the hosts that have not responded to its join. */
unsigned tombstones_count(const struct machine *machine, uint64_t joined, uint64_t ended);

/* roster.c */

/* Returns true if a session is an elder: one of the ELDERS oldest live sessions whose host has no later session. Only elders
 * commit batches while idle. Under rules version 1 every live session is an elder. */
bool session_is_elder(const struct machine *machine, const struct session *session);

/* Returns true if every host keeps its session alive with batches, so that none needs to send beats. That is so with at most
 * ELDERS live sessions, and always under rules version 1. */
bool sessions_are_elders(const struct machine *machine);

/* Returns the number of the last batch whose grants the session's host may have passed on to its processes. No process knows
 * yet of a lease or a cooldown from a later batch, so such a grant is withdrawn if the session ends. */
uint64_t session_confirmed(const struct session *session);

/* Begins a session for the host that sent the join `batch`. Returns NULL if the join is outdated or memory runs out. */
struct session *session_begin(struct machine *machine, const struct batch *batch);

/* Records in `session` the clocks and log position that its host reports in `batch`, and advances the cluster's time. */
void session_hear(struct machine *machine, struct session *session, const struct batch *batch);

/* Ends a session with its holds and waits. Also withdraws the leases and cooldowns whose grant the host has not confirmed
 * seeing. `why` goes to the audit log. */
void session_end(struct machine *machine, struct session *session, const char *why);

/* Raises the cluster's rules version to the newest that all live hosts support. */
void rules_raise(struct machine *machine);

/* wall.c */

/* Updates session::wall_lead_ms, the offset of the sender's wall clock from the cluster's time. If the sender's clocks show
 * that the cluster's time stopped during an outage, adds the outage's length to the other sessions' offsets.
 *
 * Call this before replacing session::report. `time_ns` is the cluster's time at which the batch was sent. `before` is
 * machine::now before the batch. */
void wall_hear(struct machine *machine, struct session *sender, const struct batch *batch,
	uint64_t time_ns, struct now before);

/* Sets the cluster's wall time to the median of the hosts' wall clocks, so that one wrong clock is outvoted. First decides
 * whether the clocks of newly joined hosts count yet. Call this after wall_hear() and after replacing session::report, and
 * only from rules version 2 on. */
void wall_agree(struct machine *machine, struct session *sender, const struct batch *batch,
	struct now before);

/* Records in machine::unmeasured that the current batch may follow an outage whose length no host has measured. If a host
 * reports that outage later, cooldowns that begin from now on are not shortened by it. */
void unmeasured_note(struct machine *machine);

/* Estimates the cluster's current wall time between batches. `own` is this host's session, and `local` has this host's clocks.
 * The estimate may be too early if one of those clocks has jumped. */
int64_t wall_estimate(const struct machine *machine, const struct session *own, struct now local);

/* boots.c */

/* card_same_boot() returns true if both cards are from the same boot of the same host. boot_is_live() returns true if the boot
 * that `card` describes has a live session. */
bool card_same_boot(const struct host_card *a, const struct host_card *b);
bool boot_is_live(const struct machine *machine, const struct host_card *card);

/* Returns the new id that a host gets if it turns out to be a clone, with a copy of another host's state directory. */
uint64_t clone_id(const struct host_card *card);

/* Returns the host id that the host described by `card` must use. Normally that is `card->id`. Returns clone_id(card) if
 * the session table shows that the host was already given that id as a clone, and has not rebooted since. */
uint64_t boot_host_id(const struct machine *machine, const struct host_card *card);

/* Returns true if the host `card` has booted with an outdated copy of a state directory: another mount has joined with the
 * same host id since the copy was made. The directory records the last mount that joined from it. `mount` is that mount's id,
 * and `count` is the number of batches it had applied before joining. */
bool boot_is_copy(const struct machine *machine, const struct host_card *card, uint64_t mount,
	uint64_t count);

/* Detects clones: hosts that share a host id because a state directory was copied. If another boot with the sender's host id
 * ran at the same time as the sender's, the boot that joined later gets a new id. */
void boots_compare(struct machine *machine, const struct session *sender);

/* edits.c */

/* Runs the engine on a change to a file's name or attributes, such as a create, a rename or a chmod. */
struct outcome machine_change(struct machine *machine, const struct actor *who,
	enum record_kind kind, const struct change *change);

/* These apply a request on a file and return its result. file_change_apply() changes names or attributes, as in a create, a
 * rename or a chmod. file_edit_apply() opens, writes or truncates a file. */
struct outcome file_change_apply(struct machine *machine, struct proposal *proposal);
struct outcome file_edit_apply(struct machine *machine, struct proposal *proposal);

/* delete_pending.c */

#define SPARED UINT64_MAX /* value of node::delete_pending when the deletion was cancelled */

/* Marks a file for deletion as of the current batch. Every host must then report anew whether it has the file open. */
void delete_pending_mark(struct machine *machine, struct node *node);

/* Cleans up after a reboot: marks for deletion the files in run/ that the joining host created in other boots. A file stays as
 * long as the boot that created it has a live session. */
void delete_pending_reboot(struct machine *machine, const struct session *joiner);

/* Marks for deletion the files in run/ that an ephemeral host created, if `ended` was the last live session of its boot. */
void delete_pending_depart(struct machine *machine, const struct session *ended);

/* Cancels the deletion of the files in run/ that the boot in `card` created, unless that boot was ephemeral and has left. */
void delete_pending_spare(struct machine *machine, const struct host_card *card);

/* Lets pending deletions of files finish without a batch from each idle host. Idle hosts report their progress in
 * beats (keep-alives outside the log). If `batch` has a summary of those beats, raises each session's report::settled to
 * the batch number that all hosts have reached. */
void delete_pending_beat_scan(struct machine *machine, const struct batch *batch);

/* Returns true if a file that still has a name was marked for deletion after batch number `settled`. Its deletion then waits
 * for any host that has reported only up to that batch, so hosts should report sooner. */
bool delete_pending_await(const struct machine *machine, uint64_t settled);

/* Deletes the files that are marked for deletion and that every host has reported as closed. */
void delete_pending_sweep(struct machine *machine);

/* charges.c */

/* Stops counting an unlinked file towards the limits on files and space, so that a slow host that delays the deletion does not
 * use up users' quotas. Does nothing if too many files or bytes are exempt already. */
void charge_lift(struct machine *machine, struct node *node);

/* Recomputes which unlinked files count towards the limits on files and space while they await deletion. A file that some host
 * reports as open always counts. */
void charges_update(struct machine *machine);

/* snapshot.c */

/* Schedules a checkpoint of the state after the current batch. If `whole` is true, it will not build on an earlier one. */
void checkpoint_set(struct machine *machine, bool whole);

/* Schedules a checkpoint if the batch asks for one or the last one is too old. If the batch announces that a checkpoint is now
 * stored in etcd, records that instead. */
void checkpoint_decide(struct machine *machine, const struct batch *batch);

/* Serializes the checkpoint that the current batch has scheduled. Every host produces the same bytes. */
void machine_save(struct machine *machine, struct text *out);

/* Loads the checkpoint `bytes` into a new state machine. A checkpoint may hold only the files that changed since an earlier
 * one, so `bases` has the earlier checkpoints that it needs. Returns false if the data is invalid or memory runs out. */
bool machine_load(struct machine *machine, struct bytes bytes, struct bytes bases);

#endif
