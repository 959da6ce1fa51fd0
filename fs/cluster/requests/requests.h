/* The interface of requests/, which answers each request of a local process exactly once. It queues the request for the
 * cluster's log, answers it when the log has decided it, and then tracks the hold if a lock was granted. */
#ifndef FS_CLUSTER_REQUESTS_REQUESTS_H
#define FS_CLUSTER_REQUESTS_REQUESTS_H

#include "fs/cluster/host/host.h"

/* While a process waits for a lock, its host checks at least this often that it has missed no batch of the log. */
#define WAITING_NS (500 * MS)

/* How far etcd has been unavailable for CLUSTER_PATIENCE_MS or longer. With OUTAGE_COMMITS it commits nothing but still
 * answers reads, as when it is full. With OUTAGE_ALL the host cannot read from it either. */
enum outage { OUTAGE_NONE, OUTAGE_COMMITS, OUTAGE_ALL };

/* propose.c */

/* Implements cluster_propose(): queues `proposal` for the log, and returns OK or the error that refuses it. During an
 * `outage` of etcd, a request that may not wait for a lock is failed at once, unless it is a renewal or was resent after
 * a restart. */
enum err tickets_propose(
	struct cluster *cluster, const struct proposal *proposal, enum outage outage);

/* queue.c */

/* requests_init() sets up the empty lists of requests. requests_finish() frees all pending requests without answering
 * them. */
void requests_init(struct cluster *cluster);
void requests_finish(struct cluster *cluster);

/* Puts an event that the host itself has made, such as the withdrawal of a claim, at the front of the queue for the log. */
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

/* Moves the next batch's proposals from the queue to `proposals`, encoded. `size` is the result of tickets_size().
 * Returns true if no process expects an answer to at least one of these proposals. */
bool tickets_take(struct cluster *cluster, size_t size, struct text *proposals);

/* answers.c */

/* Returns the highest batch number up to which this host has answered all its requests that the log has decided. The host
 * sends this number as report::settled. */
uint64_t tickets_settled(const struct cluster *cluster);

/* Records `outcome`, the log's result for a request of this host. Answers the request at once, unless the answer must
 * wait, as a lease's does until this host has confirmed the grant. */
void tickets_decide(struct cluster *cluster, const struct outcome *outcome);

/* Fails the request with the ticket number `number` with `err`. Does nothing if there is no such ticket any more. */
void tickets_fail(struct cluster *cluster, uint64_t number, enum err err);

/* Fails with `err` all unanswered requests that may wait for a lock. If `all` is true, also fails the other unanswered
 * proposals. */
void tickets_refuse(struct cluster *cluster, enum err err, bool all);

/* Does the work that is due for this host's requests. It delivers delayed answers, fails requests that have timed out,
 * and gives up the holds that have expired or that another process has broken. Returns false if there was no memory to
 * propose the end of a claim. The caller must then end the session, or the claim would stay forever. */
bool tickets_run(struct cluster *cluster);

/* reconcile.c */

/* Call this after a load of the state. Handles the results that the log produced for this host's requests during the
 * load, and wakes all holders so that they poll their holds again. */
void tickets_catch_up(struct cluster *cluster);

/* Call this after a restart of the server. Compares the session's claims in the cluster's state with the requests and
 * holds that local processes still have, and ends the claims that no process has. `inherited` is the number of the last
 * batch whose leases the previous server may have reported to processes, see session_confirmed(). */
void tickets_reconcile(struct cluster *cluster, uint64_t inherited);

/* Handles the end of this host's session. Marks all holds as lost, and fails the requests that may already be in the log.
 * Waiters queue again for the next session, unless they have the option `latest` or depend on the ended session. */
void tickets_lose(struct cluster *cluster);

/* rivals.c */

/* Notes a request with the option `latest` that is about to be applied, so that an older request of this host does not
 * replace it. If the request is this host's own, fails it if a newer one may have come first. `seen_ns` is when this host
 * learned that etcd had the request's batch, on CLOCK_BOOTTIME. */
void rivals_note(struct cluster *cluster, const struct session *sender, const struct event *event,
	uint64_t seen_ns);

/* Records that this host has skipped batches, as in a load from a checkpoint. They may contain any request with the
 * option `latest`, so this host's older requests with that option must fail. `seen_ns` is when this host learned that
 * etcd had those batches, on CLOCK_BOOTTIME. */
void rivals_miss(struct cluster *cluster, uint64_t seen_ns);

/* catch_up.c */

/* catch_ups_wait() returns true if a request is waiting for this host to catch up with the log. catch_ups_need_probe()
 * returns true if such a request still needs a read of etcd (a probe) to learn how long the log is. */
bool catch_ups_wait(const struct cluster *cluster);
bool catch_ups_need_probe(const struct cluster *cluster);

/* Takes the log's length from `reply`, etcd's answer to a read of the key "log". The catch-up requests that arrived
 * before that read began then wait until this host has applied that many batches. */
void catch_ups_probed(struct cluster *cluster, const struct etcd_reply *reply);

/* Answers the requests that wait for this host to catch up with the log: with OK once it has, or with ERR_LOG if they
 * have timed out or the host has stopped. */
void catch_ups_run(struct cluster *cluster);

#endif
