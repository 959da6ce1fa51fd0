/* The judge checks the invariants that README.md lists. It sees all hosts at once, in simulated time.
 *
 * The judge reads the cluster's log through `observer`, its own copy of the replicated state machine. A line is a line of
 * the audit log. A job's outcome is its exit code or signal, and a request's outcome is the state machine's answer. */
#ifndef TESTS_CLUSTER_JUDGE_H
#define TESTS_CLUSTER_JUDGE_H

#include "process.h"
#include "store.h"
#include "tests/sim/fold.h"

/* judge.c: checks of the answers that processes get */

/* Checks that a server does not begin to answer with a grant after the deadline of its host's session. */
void judge_deadline(const struct answer *answer);

/* Checks that the answer to a request agrees with the cluster's log, and that an error has a valid cause. */
void judge_answer(const struct request *request);

/* Checks that a newly granted hold conflicts with no hold that another process relies on. */
void judge_grant(const struct request *hold);

/* Checks that a hold was lost for a valid reason, such as a break, the end of its session or its TTL. */
void judge_loss(const struct request *hold);

/* Checks a server that is about to sleep until `wake_ns` on its host's clock. No answer, no expiry of a hold and no
 * session deadline may be due before then. */
void judge_sleep(struct host *host, uint64_t wake_ns);

/* Returns true if the process that was granted `hold` may still assume that it has the lock. */
bool is_relied_on(const struct request *hold);

/* Returns true if two requests are for a common lock. */
bool requests_meet(const struct request *a, const struct request *b);

/* Returns the shortest simulated time, in nanoseconds, that a lease or a freeze with this TTL may last. */
uint64_t term_of(uint64_t ttl_ms);

/* judge_log.c: checks of the cluster's log in etcd */

/* Applies the batch that etcd has just committed in `put` to `observer`, and checks the results. */
void judge_commit(const struct put *put);

/* Rebuilds `observer` from the batches that are left after a restore of etcd. */
void judge_restore(void);

/* Checks the lines that a host appends to its audit log. */
void judge_lines(
	const struct host *host, struct bytes lines, const struct chain_head *head, bool gap);

/* Largest allowed difference between an audit line's timestamp and the simulated time of its commit. 0 turns the check
 * off. */
extern int64_t date_slack_ms;

/* The judge's own copy of the replicated state machine. It applies each batch at its commit, never crashes, and loads no
 * checkpoint. */
extern struct machine *observer;

/* judge_lease.c: checks of leases, cooldowns, `latest`, slots and the outcomes of jobs */

/* Checks the slot numbers and the job's outcome in an audit line that `observer` has just written. */
void judge_line(struct bytes line);

/* If `event` ends a hold with a job's outcome, remembers that outcome for judge_line(). Call it before the event's batch
 * is applied. */
void judge_ending(const struct event *event);

/* Records that a request was committed, if it has the option `latest`. Older requests with `latest` must then not be
 * granted. */
void judge_latest(const struct request *request);

/* Checks that the new grant of `request` obeys the options `latest`, `every` and `retry`. */
void judge_terms(struct request *request, uint64_t token);

/* If `hold` is a lease that its process still relies on, checks that the cluster's log has that lease. */
void judge_lease(const struct request *hold);

/* Checks the leases of all processes after `batch` was applied. No unconfirmed lease may outlive its session. */
void judge_leases(const struct batch *batch);

/* Checks that a host has withdrawn the lease of a request that it has refused, or is about to. */
void judge_refusal(const struct request *request);

/* Clears the judge's records of cooldowns, slots and requests with `latest`. Called when etcd is restored. */
void terms_forget(void);

/* judge_freeze.c: checks of freezes, of the option `ignore`, and of the reasons that holders give */

/* Records the freeze, end of a freeze, grant or holder's reason in an audit line of `observer`, and checks the line. */
void freezes_judge_line(const struct record *line);

/* Checks the result `err` of a request against the recorded freezes and reasons. ERR_FROZEN needs a freeze that blocks
 * it. */
void freezes_judge_outcome(const struct request *request, enum err err);

/* Checks that no freeze should have blocked the new grant of `request`. */
void freezes_judge_grant(const struct request *request);

/* Returns true if `granted` may be served before the earlier `waiter`. That is so if `granted` passes a freeze with the
 * option `ignore`, while a freeze blocks `waiter`. */
bool may_overtake(const struct request *granted, const struct request *waiter);

/* Clears the judge's records of freezes and of holders' reasons. Called when etcd is restored. */
void freezes_forget(void);

/* judge_beat.c: checks of beats, the keep-alive writes outside the log that all but the three oldest hosts send */

/* Records the simulated time at which the newest batch was committed, for judge_watch(). */
void judge_commit_time(void);

/* Checks that a host's session deadline is at most one TTL after the commit of the first batch that it has not applied. */
void judge_watch(const struct host *host);

/* Returns the current session of `host` in the state of `observer`, or NULL. */
struct session *session_of(const struct host *host);

/* Reads the beat (keep-alive) key of `session` from etcd. The reply's version is 0 if there is no such key. */
struct etcd_reply beat_of(const struct session *session);

/* If the transaction `call` changed a session's key or its beat (keep-alive) key, checks that the beat key does not exist
 * without the session's key. */
void judge_beats(const struct etcd_call *call);

/* Lets `time` nanoseconds pass while all hosts are idle. Checks that no session ends, that only the elders (the three
 * oldest hosts) commit, and that no ended session has left a beat key. A restore may leave such a key, but only while all
 * hosts are elders. */
void judge_idle(uint64_t time);

/* judge_jobs.c: checks of the job records, against the model in tests/sim/fold.h */

/* True if this run checks the job records. Set it before the cluster reaches rules version 5, which introduces them. */
extern bool jobs_judged;

/* Resets the model of the job records. Called when `observer` is created. */
void jobs_judge_begin(void);

/* Records the watches that `request` must set. Called before the request's batch is applied. */
void jobs_judge_proposal(const struct request *request);

/* Applies an audit line of `observer` to the model of the job records, and checks the line. */
void jobs_judge_line(struct bytes bytes);

/* Checks the state machine's answer to `request` against the model of the job records. */
void jobs_judge_outcome(const struct request *request, enum err err, uint64_t value);

/* Checks that each request in the batch that was just applied has set the watches that it asked for. */
void jobs_judge_batch(void);

/* Compares the job records of `host` with the model. Does nothing unless the host has applied all batches, and their
 * number has reached host::jobs_due. */
void jobs_judge_host(struct host *host);

/* At the end of a run, compares the job records of `observer` with the model. Also checks that no process received a
 * grant that the log marks as `returned`. */
void jobs_judge_rest(void);

/* Returns the expected value of `field` in the record of the job `name` of user `uid`, or NULL if the job should have no
 * record. */
const char *job_field(const char *name, uint32_t uid, enum field field);

/* judge_trouble.c: checks of the `guard` mark on grants, of outcomes reported before the release, and of
 * acknowledgements. judge_jobs.c calls these functions. */

/* Forgets which grants had the `guard` mark or an early outcome. Called when `observer` is created. */
void trouble_judge_begin(void);

/* Records and checks a `guard` mark, early outcome or acknowledgement in an audit line. Call it before fold_line(). */
void trouble_judge_line(struct fold *fold, struct json line);

/* Checks that the answer to `request` agrees with the `guard` mark, early outcome or acknowledgement that was logged for
 * it. */
void trouble_judge_outcome(
	const struct fold *fold, const struct request *request, enum err err, uint64_t value);

/* Checks that an audit line or a saved state uses nothing from a newer rules version than that of `observer`. */
void rules_check(struct json json);

/* Returns true if `request`, which acknowledges or forgets a file in jobs/, refers to `job`. The file is NAME or
 * NAME@uid=N. */
bool job_is_named(const struct folded *job, const struct request *request);

/* Returns true if the user who sent `request` may acknowledge or forget `job`: the user is privileged, or the job is
 * theirs. */
bool job_is_own(const struct folded *job, const struct request *request);

/* judge_rest.c: checks at the end of a run */

/* Returns a message that says why the cluster has not settled yet, such as "a host lags". Returns NULL once it has
 * settled. */
const char *judge_unrest(void);

/* Checks the state and the files of hosts that are at rest. */
void judge_rest(void);

/* Writes the state of an engine, with the contents of its files. */
void state_write(const struct engine *engine, struct text *text);

/* If `observer` has just reached a checkpoint, remembers a hash of its state for judge_stored(). */
void judge_checkpoint(void);

/* Checks that etcd has all parts of the checkpoint `mark`, and that they load as the state that judge_checkpoint() saw.
 * Returns the number of bytes that a host has to read, or 0 if a story has deleted a part. */
size_t judge_stored(const struct mark *mark);

#endif
