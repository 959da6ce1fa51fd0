/* Answers each request of a local process exactly once: from the queue, through the log, to its hold. */
#ifndef FS_CLUSTER_REQUESTS_REQUESTS_H
#define FS_CLUSTER_REQUESTS_REQUESTS_H

#include "fs/cluster/host/host.h"

#define WAITING_NS (500 * MS) /* a waiter's host checks at least so often that it follows the log */

/* What etcd has failed to do for as long as a request would wait. A full etcd commits nothing, but answers reads. */
enum outage { OUTAGE_NONE, OUTAGE_COMMITS, OUTAGE_ALL };

/* propose.c */

/* Does the work of cluster_propose(). During an outage, a request that cannot wait fails at once. */
enum err tickets_propose(
	struct cluster *cluster, const struct proposal *proposal, enum outage outage);

/* queue.c */

/* Make the empty state, and free it without an answer. */
void requests_init(struct cluster *cluster);
void requests_finish(struct cluster *cluster);

/* Queues a proposal of this host's own before all others. */
void tickets_push(struct cluster *cluster, const struct event *event);

/* Return true if the queue has proposals that this host may send, and if it has to send them now. Both read the clock. */
bool tickets_are_ready(const struct cluster *cluster);
bool tickets_are_due(struct cluster *cluster);

/* Return true if a claim that may queue is sent and undecided, and if a queued proposal has no request. */
bool tickets_are_waiting(const struct cluster *cluster);
bool tickets_are_silent(const struct cluster *cluster);

/* Returns the most bytes that the proposals of the next batch have. */
size_t tickets_size(const struct cluster *cluster);

/* Moves them out of the queue. Returns true if one of them has no request. */
bool tickets_take(struct cluster *cluster, size_t size, struct text *proposals);

/* answers.c */

/* Returns report::settled. */
uint64_t tickets_settled(const struct cluster *cluster);

/* Takes an outcome of this host's session. */
void tickets_decide(struct cluster *cluster, const struct outcome *outcome);

/* Fails the request with this ticket, if it is still there. */
void tickets_fail(struct cluster *cluster, uint64_t number, enum err err);

/* Ends all waits with `err`, and with `all` the other requests too. */
void tickets_refuse(struct cluster *cluster, enum err err, bool all);

/* Gives the answers that had to wait, fires timers, and yields the holds that others have broken. Returns false if there was no
 * memory to end a claim. The session has to end in its place. */
bool tickets_run(struct cluster *cluster);

/* reconcile.c */

/* Finds the outcomes that came while the machine was loaded. */
void tickets_catch_up(struct cluster *cluster);

/* Compares the session's claims with the requests and holds of a new server. `inherited` is session_confirmed() as the previous
 * server left it. */
void tickets_reconcile(struct cluster *cluster, uint64_t inherited);

/* The session is over: holds are lost, waiters queue again, and requests that may have been committed fail. */
void tickets_lose(struct cluster *cluster);

/* rivals.c */

/* Takes a claim with `latest` that the machine is about to apply. Its batch existed at `seen_ns`. */
void rivals_note(struct cluster *cluster, const struct session *sender, const struct event *event,
	uint64_t seen_ns);

/* Notes that this host will never see some batches, which existed at `seen_ns`. They may have any claim with `latest`. */
void rivals_miss(struct cluster *cluster, uint64_t seen_ns);

/* catch_up.c */

/* Return true if a request waits until this host has caught up, and if one still has to learn how long the log is. */
bool catch_ups_wait(const struct cluster *cluster);
bool catch_ups_need_probe(const struct cluster *cluster);

/* Takes that length from the reply to a probe. */
void catch_ups_probed(struct cluster *cluster, const struct etcd_reply *reply);

/* Answers the requests whose wait is over. */
void catch_ups_run(struct cluster *cluster);

#endif
