/* Declares the interface of requests/, which answers each request of a local process exactly once. That code queues the
 * request for the cluster's log, answers it once its outcome is known, and tracks the hold if a lock was granted. */
#ifndef FS_CLUSTER_REQUESTS_REQUESTS_H
#define FS_CLUSTER_REQUESTS_REQUESTS_H

#include "fs/cluster/host/host.h"

/* While a process waits for a lock, its host checks at least this often that it has missed no batch of the log. */
#define WAITING_NS (500 * MS)

/* The kind of outage that etcd has had for at least CLUSTER_PATIENCE_MS. OUTAGE_COMMITS means that etcd commits nothing
 * but still answers reads, as when it is full. OUTAGE_ALL means that reads fail too. */
enum outage { OUTAGE_NONE, OUTAGE_COMMITS, OUTAGE_ALL };

/* propose.c */

/* Implements cluster_propose(). Queues `proposal` for the cluster's log, and returns OK or the reason for refusing it.
 * During an `outage` of etcd, a request that needs a commit fails at once, unless it is willing to wait for a lock, is
 * a renewal, or was resent after a restart of the server.
 * `closing` is true while a close that this host has sent is not yet applied. Any other proposal that needs no answer
 * counts too. */
enum err tickets_propose(
	struct cluster *cluster, const struct proposal *proposal, enum outage outage, bool closing);

/* queue.c */

/* requests_init() sets up the empty lists of requests. requests_finish() frees all pending requests without answering
 * them. */
void requests_init(struct cluster *cluster);
void requests_finish(struct cluster *cluster);

/* Queues an event that no process has asked for, such as the withdrawal of a claim. It is sent to the cluster's log
 * ahead of all other queued proposals. */
void tickets_push(struct cluster *cluster, const struct event *event);

/* tickets_are_ready() returns true if proposals are queued and this host may send them. tickets_are_due() returns true if
 * they have also waited long enough for more proposals to share their batch. Both read the clock. */
bool tickets_are_ready(const struct cluster *cluster);
bool tickets_are_due(struct cluster *cluster);

/* tickets_are_waiting() returns true if this host has sent a request that may wait for a lock, and has no result for it
 * yet. tickets_are_silent() returns true if a proposal is queued for which no process expects an answer, such as a
 * close. */
bool tickets_are_waiting(const struct cluster *cluster);
bool tickets_are_silent(const struct cluster *cluster);

/* Returns an upper bound on the size in bytes of the queued proposals that will go into the next batch. */
size_t tickets_size(const struct cluster *cluster);

/* Removes the next batch's proposals from the queue, and appends them to `proposals` in encoded form. `size` is the
 * result of tickets_size(). Returns true if they include a proposal that needs no answer, such as a close. */
bool tickets_take(struct cluster *cluster, size_t size, struct text *proposals);

/* answers.c */

/* Returns the highest batch number N such that this host has answered all of its requests that batches 1 to N decided.
 * The host sends this number as report::settled. */
uint64_t tickets_settled(const struct cluster *cluster);

/* Records the `outcome` of one of this host's requests, and normally answers the request at once. Some answers are
 * delayed: the grant of a lease, for example, until this host has confirmed it in a later batch. */
void tickets_decide(struct cluster *cluster, const struct outcome *outcome);

/* Fails the request of the ticket `number` with the error `err`. Does nothing if that ticket no longer exists. */
void tickets_fail(struct cluster *cluster, uint64_t number, enum err err);

/* Fails this host's unanswered requests with `err`. If `all` is false, fails only those that are willing to wait for a
 * lock. */
void tickets_refuse(struct cluster *cluster, enum err err, bool all);

/* Delivers delayed answers, fails the requests that have timed out, and gives up the holds that have expired or were
 * broken. Returns false if there was no memory to propose the end of a claim. The caller must then end the session, or
 * the claim would stay forever. */
bool tickets_run(struct cluster *cluster);

/* reconcile.c */

/* Call this after loading the cluster's state. Handles the outcomes that this host's requests got during the load, and
 * wakes all local holders, so that they check whether they still have their locks. */
void tickets_catch_up(struct cluster *cluster);

/* Call this after a restart of the server. Ends the session's claims that no local process holds or waits for any more.
 * Leases and cooldowns granted up to batch number `inherited` are kept, since the previous server may have reported them to a
 * process. */
void tickets_reconcile(struct cluster *cluster, uint64_t inherited);

/* Handles the end of this host's session. Marks all holds as lost. Waiters queue again for the next session, unless
 * they have the option `latest` or are tied to the old session. The other requests fail if they may already have been
 * committed. */
void tickets_lose(struct cluster *cluster);

/* rivals.c */

/* Call this before applying a request with the option `latest`, which replaces the user's earlier waiter. Another
 * mount's request is recorded, so that no older local request replaces it. A local request fails if it could replace a
 * newer one. `seen_ns` is when this host learned that the request was committed, on CLOCK_BOOTTIME. */
void rivals_note(struct cluster *cluster, const struct session *sender, const struct event *event,
	uint64_t seen_ns);

/* Records that this host has skipped batches, as when it loads a checkpoint. Its older requests with the option
 * `latest` then fail, since they could replace a newer request in those batches. `seen_ns` is when this host learned
 * that the batches were committed, on CLOCK_BOOTTIME. */
void rivals_miss(struct cluster *cluster, uint64_t seen_ns);

/* catch_up.c */

/* catch_ups_wait() returns true if a request is waiting for this host to catch up with the log. catch_ups_need_probe()
 * returns true if such a request still needs a read of etcd (a probe) to learn how long the log is. */
bool catch_ups_wait(const struct cluster *cluster);
bool catch_ups_need_probe(const struct cluster *cluster);

/* Handles `reply` to a probe, which gives the number of batches in the cluster's log. Each request that was waiting to
 * catch up when the probe began is answered once this host has applied that many batches. */
void catch_ups_probed(struct cluster *cluster, const struct etcd_reply *reply);

/* Answers the requests that wait for this host to catch up with the log: with OK once it has, or with ERR_LOG if they
 * have timed out or the host has stopped. */
void catch_ups_run(struct cluster *cluster);

/* Answers the readers that wait for the closes which this host has sent, if their time is up. With `all` it answers every
 * one, since those closes are applied or have ended with the session. */
void flight_readers_answer(struct cluster *cluster, bool all);

#endif
