/* Declares the replicated state machine. It consists of the lock engine, the sessions, the contents of files, the
 * cluster's time and the audit log's hash.
 *
 * The same batches produce the same state and the same audit lines on every host, because nothing in this folder reads
 * a clock or knows which host it runs on.
 *
 * The cluster's time is a monotonic clock that only batches advance, so it stops during an outage. A batch number, or
 * count, is the position of a batch in the cluster's log, starting at 1. A boot is one run of a host's kernel. */
#ifndef FS_MACHINE_H
#define FS_MACHINE_H

#include "batch.h"
#include "core/base/chain.h"
#include "core/engine.h"
#include "rules.h"
#include "series.h"

#define MS 1000000ULL /* nanoseconds in a millisecond */
/* Keeps a host with a fast clock from ending a TTL, a cooldown or a timeout too early. Once a batch has started such a
 * period, a host's estimate of the cluster's time may be at most this far past that batch's time. See machine::anchor. */
#define AHEAD_NS (100 * MS)
/* A host that joins with an existing audit log waits at most TTL / JOIN_SYNC_DIVISOR for the other hosts to confirm
 * that they have seen the join. The cluster ignores a joining host's wall clock for at most as long, see
 * session::doubt_ns. */
#define JOIN_SYNC_DIVISOR 20
#define ELDERS 3 /* this many of the oldest hosts do the cluster's housekeeping */
/* Largest difference in ms between a host's wall clock and the cluster's time. The limit prevents overflow. */
#define LEAD_MAX (1LL << 50)

/* machine::epoch packs two counters:
 *
 *	epoch % EPOCH_RESTORES   the number of restores of etcd
 *	epoch / EPOCH_RESTORES   the number of token ranges to skip, because a user has imported high tokens
 *
 * After a restore, the first token is the sum of both counters times EPOCH_TOKENS, plus 1, so tokens keep rising. Each
 * host saves the epoch in its state directory, so a restore loses neither counter. */
#define EPOCH_RESTORES 65536
#define EPOCH_TOKENS 1000000000000ULL /* tokens per epoch; more than a cluster ever grants in one */

#define GONE_KEPT 10 /* number of departed hosts that the session table and the status keep */
#define TOMBSTONES 1024
#define BUCKETS 1024

/* The keys by which a session can be looked up: session::number, the id of its mount, or the id of its host. */
enum session_index { BY_NUMBER, BY_MOUNT, BY_HOST, SESSION_INDEXES };

/* An index of machine::sessions, with hash buckets for each lookup key and a list of the live sessions. Each value is a
 * position in machine::sessions plus 1, or 0 for none. */
struct table_index {
	uint32_t newest[SESSION_INDEXES][BUCKETS];
	uint32_t first_live, last_live;
};

/* A short record that stays for a while after an ended session is removed from machine::sessions. Hosts use it to
 * reject a delayed duplicate of the session's join, and to detect a restore of etcd. Exists since version 2 of the
 * protocol. */
struct tombstone {
	struct session_id id;
	uint64_t serial, joined, ended, ended_ns;
};

/* The result of a proposal. It stays in the requester's session until that host reports having answered the request. So
 * the host can still answer if its server restarts in between. */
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
	/* Number of batches that the session had committed when this host read the beat. Once the session commits
	 * another batch, the beat is outdated and ignored. */
	uint64_t serial;
	int64_t version;  /* etcd version of the beat's key; 0 if there is no beat */
	uint64_t seen_ns; /* this host's CLOCK_BOOTTIME when it first read this beat */
	/* The sequence number of this host's last beat scan that saw the session. */
	uint64_t read;
	/* The progress that the beat reports. Its host has answered all requests that the first `settled` batches
	 * decided, and has applied `applied` batches. */
	uint64_t settled, applied;
};

/* Says whether a session's host was late with its signs of life, as last reported in a batch by a host that scans the
 * beats. Used only for the status. */
struct beat_report {
	/* When this host applied the last batch with the results of a beat scan, on CLOCK_BOOTTIME. 0 if there has been
	 * no such batch since the session's own last batch. */
	uint64_t at_ns;
	/* How long the session's host had been silent, or 0 if it was not late with its signs of life. */
	uint64_t overdue_ms;
	/* Number of batches that the host had applied when it was reported as late. */
	uint64_t applied;
};

/* A host's membership in the cluster. An ended session stays in the table while a lease, a freeze or a file refers to it. */
struct session {
	struct session_id id;
	uint32_t number; /* short id by which claims and process ids refer to the session's host */
	struct host_card card;
	/* The clocks and log position that the host reported in its last batch. */
	struct report report;
	/* Number of batches that the session has committed. It equals the version of the session's key in etcd. */
	uint64_t serial;
	/* Batch numbers of the session's join, its last batch and its end. `ended` is 0 while the session is live. */
	uint64_t joined, last, ended;
	uint64_t last_ns;     /* the cluster's time at the session's last batch or its end */
	int64_t wall_lead_ms; /* the host's wall clock minus the cluster's time */
	/* Results of the host's requests, oldest first. Each stays until the host reports that it has passed the result
	 * on to the process that asked. */
	struct outcomes outcomes;
	/* The encoded numbers of the files that await deletion but are still open on the session's host. */
	struct text pins;
	/* Scratch flags of sessions_prune(). `in_use` is true if other state, such as a lease or a file, refers to the
	 * session. `stays` is true if the session is to be kept. */
	bool in_use, stays;
	bool ephemeral; /* true if the host's files in run/ are deleted when it leaves */
	/* Links for the session index: the next older session in each hash bucket, and the next live session. Each is a
	 * position in machine::sessions plus 1, or 0 for none. */
	uint32_t older[SESSION_INDEXES], next_live;

	/* The next three members help to correct the cluster's time of day after an outage, see wall.c. They exist
	 * since version 2 of the protocol. */
	/* Total length of the outages since the host last reported its wall clock. The cluster's time stood still
	 * during them, so this amount has been added to `wall_lead_ms`. */
	int64_t shift_ms;
	/* When to start trusting the wall clock of this newly joined host, in the cluster's time, if no other host has
	 * seen the join by then. The host's next batch after that time ends the wait. 0 once the clock is trusted. */
	uint64_t doubt_ns;
	bool unlogged; /* true until the session's join is written to the audit log */

	/* The remaining members are local observations of this host. They are not in checkpoints, and do not affect the
	 * replicated state. */
	uint64_t heard_ns; /* this host's CLOCK_BOOTTIME when it applied the session's last batch */
	struct beat beat;
	struct beat_report beat_report;
	/* Compares the audit log of the session's host with this host's. `agrees` is the last batch number at which the
	 * two matched. `differs` is the batch number since which they differ, or 0 if they match. */
	uint64_t agrees, differs;
};

/* A pending request to break a hold. The hold ends only after the holder's host has notified the holding process. */
struct pending_break {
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
	struct engine *engine; /* the lock engine, which machine_destroy() frees */
	struct chain chain;
	uint64_t count;   /* number of batches applied; equals the version of the etcd key "log" */
	int64_t revision; /* etcd revision of the last applied batch */
	uint64_t last;    /* hash of the last applied batch */
	uint64_t history; /* combined hash of all applied batches */
	struct now now;   /* the cluster's time; `mono_ns` and `boot_ns` are always equal */
	/* The cluster's clock can lose time during an outage. This is the number of the last batch that corrected the
	 * time of day for such a loss. */
	uint64_t shifted;
	/* A cooldown whose token is below this value began before any outage that is still to be reported. Only such
	 * cooldowns are shortened by the length of an outage. */
	uint64_t dated;
	/* Keeps an outage that is reported late from shortening the cooldowns that began after it. `count` is the last
	 * batch that may have followed an unmeasured outage. If a host that was silent since then reports an outage,
	 * only the cooldowns with a token below `dated` are shortened. */
	struct unmeasured {
		uint64_t count, dated;
	} unmeasured;
	/* Rises with each restore of etcd, and tokens then jump ahead so that no grant repeats an earlier token.
	 * Importing locks with high tokens raises it too, see EPOCH_RESTORES. */
	uint32_t epoch;
	/* After a restore of etcd, no lock is granted before this moment in the cluster's time, since earlier holders
	 * may still be running. */
	uint64_t quiet_ns;
	bool configured;                /* true once any host has set the cluster's settings */
	ARRAY(struct session) sessions; /* the session table, oldest first */
	struct table_index index;
	ARRAY(struct tombstone) tombstones;
	bool joins_logged; /* true if all live sessions' joins are in the audit log; only a cache */
	uint32_t last_number;
	/* Number of the last batch that ended a session which the cluster has since forgotten. A join that was sent
	 * before its host had applied this batch is rejected, since it could be a delayed duplicate of the forgotten
	 * session's join. */
	uint64_t forgotten;
	ARRAY(struct pending_break) pending_breaks;
	/* Files awaiting deletion: unlinked files, and files in run/ of a host that rebooted or was ephemeral. Opens are not
	 * in the log, so a file stays until every host has seen it marked for deletion and has reported it as closed. */
	ARRAY(struct node *) delete_pending;
	uint64_t edits; /* counts writes and truncations, so that the host can refresh its caches */
	struct {
		uint64_t count, time_ns, work;
		int64_t revision;
	} checkpoint; /* the last checkpoint; `work` is the cost of replaying the batches since */
	struct series series;
	/* The last batch that started a TTL, a cooldown or a timeout. A host with a fast clock could advance the
	 * cluster's time and cut that period short. So after such a batch, each host limits its estimate of the
	 * cluster's time to AHEAD_NS past the last applied batch. */
	struct {
		uint64_t count, time_ns;
		/* The host that sent the batch, which alone need not set its estimate of the cluster's time back. 0 if
		 * all hosts must. */
		uint32_t host;
	} anchor;

	/* Constants that are chosen when the cluster is created, and are the same on all hosts. */
	char key[CHAIN_KEY]; /* key for the checksums of file contents */
	/* Base value, in bytes of log, from which the distance between checkpoints is computed. */
	uint64_t checkpoint_work;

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

/* Loops over the live and ended sessions that have `key`, newest first. `by` says whether `key` is a session's number,
 * a mount's id or a host's id. */
#define sessions_with(each, machine, by, key)                                                      \
	for (struct session *each = NULL; (each = session_with(machine, by, key, each));)

/* machine.c */

/* Returns a state machine that has applied no batch, or NULL if out of memory. */
struct machine *machine_create(void);
void machine_destroy(struct machine *machine);

/* Decodes the next batch into `batch`, applies it, and returns the sender's session. Returns NULL if the batch is invalid
 * or has no live sender. Such a batch still advances machine::count, but its proposals are ignored. `hash` is
 * hash_of(bytes). */
struct session *machine_apply(struct machine *machine, struct bytes bytes, uint64_t hash,
	int64_t revision, struct batch *batch);

/* step.c */

/* Applies an event to the lock engine, does any follow-up work that is due at once, and returns the event's result. A
 * request for a lock or a lease gets its result through outcome_add() instead. */
struct outcome machine_step(struct machine *machine, struct event *event);

/* Adds a line about a host, such as its join, to the audit log. */
void machine_log(struct machine *machine, enum record_kind kind, uint32_t host, const char *detail);

/* Returns the token that the next grant will get. */
uint64_t machine_next_token(const struct machine *machine);

/* Delivers `outcome`, the result of the request `ticket` of the host numbered `host`, to machine::listener. Also keeps
 * it in that host's session, in case the host's server restarts before answering. Does nothing if the session has
 * ended. */
void outcome_add(struct machine *machine, uint32_t host, uint64_t ticket, struct outcome outcome);

/* Records that the current batch starts a TTL, a cooldown or a timeout. Hosts then set their estimate of the cluster's
 * time back, so that a fast clock cannot cut that period short. `host` is the one host that need not do so, or 0. */
void anchor_set(struct machine *machine, uint32_t host);

/* Makes tokens and file numbers jump to the range for `epoch`, so that none from before a restore is used again. */
void machine_begin_epoch(struct machine *machine, uint32_t epoch);

/* table.c */

/* table_link() adds a new session to the lookup index, machine::index. table_unlink() removes an ending session from
 * that index's list of live sessions. */
void table_link(struct machine *machine, struct session *session);
void table_unlink(struct machine *machine, const struct session *session);

/* Rebuilds machine::index. Call this after sessions have moved within machine::sessions, or their ids have changed. */
void table_index(struct machine *machine);

/* Returns the next session that has `key` and is older than `newer`, or NULL. `by` says whether `key` is a session's
 * number, a mount's id or a host's id. Includes ended sessions. Pass NULL as `newer` to get the newest. */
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

/* Finds the GONE_KEPT sessions that ended most recently, and returns the batch number at which the first of them ended.
 * Returns 0 if fewer have ended. Considers only superseded sessions if `superseded` is true, and otherwise only the
 * rest. */
uint64_t gone_horizon(const struct machine *machine, bool superseded);

/* sessions_prune() removes the ended sessions that are no longer needed, and runs when a host joins. A removed session
 * may leave a short record (struct tombstone). tombstones_prune() removes those records once they are too old or too
 * many. */
void sessions_prune(struct machine *machine);
void tombstones_prune(struct machine *machine);

/* Searches the tombstones (records of removed sessions) for the session `id` and for later sessions of the same mount.
 * Returns the tombstone of the earliest such session, or NULL if there is none. */
const struct tombstone *tombstone_find(const struct machine *machine, struct session_id id);

/* Counts the tombstones (records of removed sessions) whose session joined before batch number `joined` and ended in or
 * after batch number `ended`. A joining host uses this to count the hosts that left without confirming its join. */
unsigned tombstones_count(const struct machine *machine, uint64_t joined, uint64_t ended);

/* session_lifecycle.c */

/* Returns true if `session` is an elder: one of the ELDERS oldest live sessions that are not superseded. Only elders
 * commit batches while idle. In version 1 of the protocol, every live session is an elder. */
bool session_is_elder(const struct machine *machine, const struct session *session);

/* Returns true if all live sessions are elders, so that no host needs to send beats. That is so with at most ELDERS
 * live sessions, and always in version 1 of the protocol. */
bool sessions_are_elders(const struct machine *machine);

/* Returns the number of the last batch that the session's host has confirmed seeing. If the session ends, its leases
 * and cooldowns from later batches are cancelled, because no process has learned of them. */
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

/* Updates the sender's session::wall_lead_ms (its wall clock minus the cluster's time) from `batch`. If the sender's
 * clocks show that there was an outage, adds the outage's length to the other sessions' wall_lead_ms.
 *
 * Call this before replacing session::report. `time_ns` is the cluster's time at which the batch was sent. `before` is
 * machine::now before the batch. */
void wall_hear(struct machine *machine, struct session *sender, const struct batch *batch,
	uint64_t time_ns, struct now before);

/* Sets the cluster's time of day to the median of the hosts' wall clocks, so that one wrong clock is outvoted. First
 * decides which newly joined hosts' clocks to trust. Call this after wall_hear() and after replacing session::report,
 * and only from version 2 of the protocol on. */
void wall_agree(struct machine *machine, struct session *sender, const struct batch *batch,
	struct now before);

/* Records that there may have been an outage of unknown length just before the current batch. If a host reports that
 * outage later, its length is not deducted from the cooldowns that begin from now on. */
void unmeasured_note(struct machine *machine);

/* Estimates the cluster's time of day between batches, in ms. `own` is this host's session, and `local` has this host's
 * clocks. The estimate may be behind if one of those clocks has jumped. */
int64_t wall_estimate(const struct machine *machine, const struct session *own, struct now local);

/* boots.c */

/* card_same_boot() returns true if both cards are from the same boot of the same host. boot_is_live() returns true if the boot
 * that `card` describes has a live session. */
bool card_same_boot(const struct host_card *a, const struct host_card *b);
bool boot_is_live(const struct machine *machine, const struct host_card *card);

/* Returns the new id that a host gets if it turns out to be a clone, with a copy of another host's state directory. */
uint64_t clone_id(const struct host_card *card);

/* Returns the host id to use for a host that joins with `card`. That is normally `card->id`. It is clone_id(card) if
 * the cluster has already found, since the host last booted, that the host runs on a copy of another's state directory. */
uint64_t boot_host_id(const struct machine *machine, const struct host_card *card);

/* Returns true if the host `card` has booted from an outdated copy of a state directory. The sign is that another mount
 * has joined with the same host id since the copy was made. `mount` and `count` are the directory's record of its last
 * join: the mount's id, and the number of batches applied by then. */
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

/* Marks for deletion the files in run/ that the joining host created before it rebooted. Such a file still stays for as
 * long as a session from that earlier boot is live. */
void delete_pending_reboot(struct machine *machine, const struct session *joiner);

/* Marks for deletion the files in run/ that a host with the option `ephemeral` has created since it booted. Does
 * nothing unless `ended` was the last live session of that boot.
 * Copies of a virtual machine that mount only after they have started from one memory snapshot get separate sessions, but share
 * a boot. So their files go only when the last of them has left. */
void delete_pending_depart(struct machine *machine, const struct session *ended);

/* Cancels the pending deletion of the files in run/ that the host `card` created during the boot `card->boot`. Does
 * nothing if that host has the option `ephemeral` and has left the cluster. */
void delete_pending_spare(struct machine *machine, const struct host_card *card);

/* A file is deleted only when every host has reported that it does not have the file open. An idle host sends no batch
 * with such a report. Its heartbeat serves instead: it means that the host's last report still holds at a later batch.
 * If `batch` says which batch number all heartbeats have reached, this function stores that in each report::settled. */
void delete_pending_beat_scan(struct machine *machine, const struct batch *batch);

/* Returns true if a file that is still visible in a folder was marked for deletion after batch number `settled`. The
 * deletion waits for reports from all hosts, so the hosts then send their signs of life more often. */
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

/* Schedules a checkpoint if `batch` asks for one or the last one is too old. For a batch of the kind BATCH_STORED, only
 * records that its checkpoint is now in etcd. */
void checkpoint_decide(struct machine *machine, const struct batch *batch);

/* Appends a checkpoint of `machine` to `out`. Call this right after the batch that made the checkpoint due. Every host
 * produces the same bytes. */
void machine_save(struct machine *machine, struct text *out);

/* Loads the checkpoint `bytes` into a new state machine. A checkpoint may hold only the files that changed since an earlier
 * one, so `bases` has the earlier checkpoints that it needs. Returns false if the data is invalid or memory runs out. */
bool machine_load(struct machine *machine, struct bytes bytes, struct bytes bases);

#endif
