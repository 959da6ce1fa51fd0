/* The parts of a host, for the files of this folder alone. */
#ifndef FS_REPLICA_H
#define FS_REPLICA_H

#include "host/state.h"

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

/* Puts off its repeat while the reply may be queued behind other data, but not for long. */
void errand_defer(struct cluster *cluster, struct errand *errand);

/* Returns a transaction that fails in another cluster, and in an etcd that has lost batches. It has two comparisons. */
struct etcd_call txn_guarded(const struct cluster *cluster);

/* pace.c */

/* Learns from a reply how long etcd takes. */
void pace_note(struct cluster *cluster, const struct etcd_reply *reply);

/* Returns between 75 and 125 % of a time, so that hosts do not act in step. */
uint64_t pace_jitter(const struct cluster *cluster, uint64_t time_ns);

/* Returns how long to wait before the next repeat, if the earlier waits add up to `waited_ns`. */
uint64_t pace_wait(const struct cluster *cluster, uint64_t waited_ns);

/* session.c */

/* Returns this host's session in the machine, or NULL. */
struct session *own_session(const struct cluster *cluster);

/* Returns true if that session is an elder, or if the first rules are in force. */
bool own_is_elder(const struct cluster *cluster);

/* Returns the deadline that follows from the last batch of that session. */
uint64_t own_deadline(const struct session *session);

/* Returns the cluster's time of day. That is `wall_ms`, unless this host's clocks show that the cluster has lost time since. */
int64_t own_wall(const struct cluster *cluster, struct now local, int64_t wall_ms);

/* Returns true if this host may grant. Reads the clock. */
bool own_may_grant(const struct cluster *cluster);

/* Gives the session up, with all holds. own_end() asks for no other one. */
void own_lose(struct cluster *cluster, const char *why);
void own_end(struct cluster *cluster);

/* Returns true while a join would end a lost session whose holders may still be ending their jobs. */
bool own_is_ending(struct cluster *cluster);

/* Gives the session up if its deadline has passed. */
void own_expire(struct cluster *cluster);

/* Takes in what the machine says about the session, after a batch or a load. */
void own_update(struct cluster *cluster);

/* Advances the phase. */
void own_run(struct cluster *cluster);

/* greeting.c */

/* Begins to wait for the answers to this host's join, and returns true once that wait is over. */
void greeting_begin(struct cluster *cluster);
bool greeting_is_over(struct cluster *cluster, const struct session *own);

/* Answers the join of another host, if that is this host's job. */
void greeting_answer(struct cluster *cluster, const struct batch *join);

/* commit.c */

/* Writes the key of a session in the folder SESSIONS or BEATS. */
void session_key(const struct cluster *cluster, const char *folder, struct session_id id,
	char key[KEY_ROOM]);

/* Returns how long this host leaves a task to the hosts that joined before it, other than `without`. */
uint64_t rank_ns(
	const struct cluster *cluster, const struct session *own, const struct session *without);

/* Returns true if this host has other doomed files open than its last batch says, or has no memory to tell. */
bool pins_have_changed(struct cluster *cluster, const struct session *own);

/* Makes sure that a batch is sent within `delay_ns`. */
void commit_urge(struct cluster *cluster, uint64_t delay_ns);

/* Forgets the batch or the beat that is on its way. */
void commit_drop(struct cluster *cluster);

/* Sends and repeats batches, and ends the sessions of silent hosts. */
void commit_run(struct cluster *cluster);

/* Returns true if this host has tried in vain to commit for as long as a request would wait. */
bool commit_is_stuck(const struct cluster *cluster);

/* beat.c */

/* Returns the time from which no older session has committed for half of its TTL. For the oldest it has passed.
 * A result in the future may be too early, since the first host that is not silent ends the search. */
uint64_t elders_silent_ns(const struct cluster *cluster, const struct session *own);

/* Returns true if this host is an elder, or stands in for them because all older hosts are silent. Such a host has its
 * heartbeats in the log, reads the beats, and ends the sessions of silent hosts. */
bool own_presides(const struct cluster *cluster, const struct session *own);

/* Keeps the session alive while no batch is on its way: sends a beat, or urges a batch. It may begin a load. */
void beat_run(struct cluster *cluster, const struct session *own);

/* Take the reply to the beat, and forget the beat. */
void beat_receive(struct cluster *cluster, const struct etcd_reply *reply);
void beat_drop(struct cluster *cluster);

/* survey.c */

/* Returns a session's last sign of life that this host knows. With `version` 0 that is its last batch. */
struct beat session_beat(const struct session *session);

/* Writes batch::survey, if this host has one to tell. */
void survey_write(struct cluster *cluster, struct text *out);

/* Keeps the survey of a batch for the status. */
void survey_note(struct cluster *cluster, const struct batch *batch);

/* Take a page of beats, and read them when that is due. */
void survey_receive(struct cluster *cluster, const struct etcd_reply *reply);
void survey_run(struct cluster *cluster, const struct session *own);

/* flight.c */

/* Finds the proposals for the next batch. Returns false if there is no memory. */
bool flight_load(struct cluster *cluster, struct bytes *load);

/* etcd finds the batch that is on its way too large. */
void flight_refuse(struct cluster *cluster);

/* Drops the proposals that the last batch has dealt with, once its serial is filled. It may end the session. */
void flight_settle(struct cluster *cluster, const struct session *own);

/* Drops them all, at the end of the session. */
void flight_forget(struct cluster *cluster);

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

/* Returns the machine that the watch feeds, or NULL. */
struct machine *followed(const struct cluster *cluster);

/* Watches the log again at a member, or after a revision at which that machine's last batch was the newest. */
void follow_again(struct cluster *cluster, unsigned member);
void follow_after(struct cluster *cluster, int64_t revision);

/* Applies the next batch to that machine. `has_entry`: it is known to be stored in an entry. */
void follow_take(struct cluster *cluster, struct bytes bytes, int64_t revision, bool has_entry);

/* Take an event of the watch, and the reply to a probe. */
void follow_receive(struct cluster *cluster, const struct etcd_reply *reply);
void follow_probed(struct cluster *cluster, const struct etcd_reply *reply);
void follow_run(struct cluster *cluster);

/* Notes for the next server how far the machine has come. */
void follow_remember(struct cluster *cluster);

/* Returns false, after leaving the cluster, if the next batch needs newer rules than this host knows. */
bool follow_knows_rules(struct cluster *cluster, const struct machine *machine);

/* Passes the new lines on. */
void audit_flush(struct cluster *cluster);

/* entry.c */

/* Writes the key of an entry. */
void entry_key(const struct cluster *cluster, uint64_t revision, uint64_t hash, char key[KEY_ROOM]);

/* Adds a batch to a transaction. That takes one comparison and two changes, at most. */
void txn_append(const struct cluster *cluster, struct etcd_call *call, enum batch_kind kind,
	struct bytes bytes, struct entry_room *room);

/* Read the log's key: whether it has the hash of a batch and not the batch, and which batch that is. */
bool log_has_hash(const struct etcd_reply *reply);
struct log_end log_end_of(const struct etcd_reply *reply);

/* Returns true if that is the last batch of a machine, in the same place. */
bool log_ends_with(struct log_end end, const struct machine *machine);

/* Returns true if a batch from the log's key has an entry too. */
bool batch_is_stored_twice(const struct batch *batch);

/* bridge.c */

/* Ends the watch, and brings the followed machine to the log's end at this revision. */
void bridge_begin(struct cluster *cluster, int64_t revision);
void bridge_drop(struct cluster *cluster);

/* The entries are deleted, or etcd has other batches or revisions than that machine. Searches, or loads again. */
void bridge_fail(struct cluster *cluster);

void bridge_receive(struct cluster *cluster, const struct etcd_reply *reply);
void bridge_run(struct cluster *cluster);

/* migrate.c */

/* Notes that the batch with this count may be in etcd's history alone. */
void migration_note(struct cluster *cluster, uint64_t count);

/* Takes in whether the cluster's pointer in etcd still asks for the history. */
void migration_compare(struct cluster *cluster, const struct pointer *pointer);

/* Returns true if no live session sends a batch without an entry any more. */
bool migration_is_ripe(const struct cluster *cluster);

/* Return true if this host's next batch asks for a checkpoint, and if the migration waits for that batch. */
bool migration_asks(const struct cluster *cluster);
bool migration_needs_batch(const struct cluster *cluster, const struct session *own);

/* split.c */

/* Returns false if the next batch comes from another log than this host's, which then loads again. It may give the session up. */
bool split_admits(struct cluster *cluster, struct bytes bytes);

/* Notes the end of a load, and whether it has shown a restore. */
void split_loaded(struct cluster *cluster, bool restored);

/* Returns true while this host must not join: until it has followed the log for a TTL without such a batch. */
bool split_lasts(struct cluster *cluster);

/* dispute.c */

/* Keeps this host's chain after a batch, and compares it with that of the batch's sender, which may be NULL. */
void chains_compare(struct cluster *cluster, struct session *sender, const struct batch *batch);

/* Commits this host's vote if a dispute lasts until its turn. */
void dispute_run(struct cluster *cluster);

/* load.c */

/* Reads the state from etcd anew, after `delay_ns`. The session continues if it can. */
void load_begin(struct cluster *cluster, uint64_t delay_ns);

/* Tries the other checkpoint, since this one is damaged or batches after it are missing. */
void load_skip(struct cluster *cluster);

/* Compares the loaded machine with what this host remembers, and puts it to use once it has caught up. */
void load_progress(struct cluster *cluster);

/* Counts the replies that advance the first load. The host is not stuck while it gets further than in all earlier attempts. */
void load_note(struct cluster *cluster, const struct etcd_reply *reply);

void load_receive(struct cluster *cluster, const struct etcd_reply *reply);
void load_run(struct cluster *cluster);

/* notices.c */

/* Warns once in each mount if its options change the settings of all hosts, or have no effect yet. */
void options_announce(struct cluster *cluster);

/* restore.c */

/* Returns true if a machine that was just loaded lacks something that this host has seen. `lines_lost`: its audit log says so. */
bool history_is_lost(const struct cluster *cluster, const struct machine *loaded, bool lines_lost);

/* Gives the session up. The next join reports the restore, unless another host has done so. */
void restore_note(struct cluster *cluster);

/* compaction.c */

/* Compacts etcd, if this host may. */
void compaction_ask(struct cluster *cluster);

void compaction_receive(struct cluster *cluster, const struct etcd_reply *reply);
void compaction_run(struct cluster *cluster);

/* cut.c */

/* Deletes the entries that the checkpoint in cluster::store has made unnecessary. */
void cut_begin(struct cluster *cluster);

void cut_receive(struct cluster *cluster, const struct etcd_reply *reply);
void cut_run(struct cluster *cluster);

/* checkpoint.c */

/* Write and read a pointer. Reading returns false if it is none. */
void pointer_write(const struct pointer *pointer, char text[POINTER_ROOM]);
bool pointer_read(struct pointer *pointer, const struct etcd_reply *reply);

/* Writes the key of the part of a checkpoint that begins at `offset`. */
void part_key(
	const struct cluster *cluster, const struct mark *mark, size_t offset, char key[KEY_ROOM]);

/* Computes a checkpoint if this batch made one due, and notes whether its sender confirms one. */
void checkpoint_note(
	struct cluster *cluster, const struct session *sender, const struct batch *batch);

/* Returns true if this host is storing a checkpoint that needs no further confirmation. */
bool checkpoint_is_busy(const struct cluster *cluster);

/* Stores it again in smaller parts, since etcd finds one too large. */
void checkpoint_shrink(struct cluster *cluster);

/* Gives up the checkpoint that is being stored, and the deletion of entries. */
void checkpoint_drop(struct cluster *cluster);

void checkpoint_receive(struct cluster *cluster, const struct etcd_reply *reply);
void checkpoint_run(struct cluster *cluster);

/* quota.c */

/* Returns true if files must not grow, to leave etcd's last room to the heartbeats. */
bool quota_is_tight(const struct cluster *cluster);

void quota_receive(struct cluster *cluster, const struct etcd_reply *reply);
void quota_run(struct cluster *cluster);

#endif
