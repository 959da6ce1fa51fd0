/* The judge sees all hosts at once, in true time. README.md lists what it demands. */
#ifndef TESTS_CLUSTER_JUDGE_H
#define TESTS_CLUSTER_JUDGE_H

#include "process.h"
#include "store.h"
#include "tests/sim/fold.h"

/* judge.c: what processes see */

/* Checks that a server does not begin to answer with a grant after its deadline. */
void judge_deadline(const struct answer *answer);

/* Check an answer against the log, a new hold against all others, and that a lost hold had a reason to end. */
void judge_answer(const struct request *request);
void judge_grant(const struct request *hold);
void judge_loss(const struct request *hold);

/* Checks that a server owes nothing before the time until which it wants to sleep. */
void judge_sleep(struct host *host, uint64_t wake_ns);

/* Returns true if a process that asked now would hear that it still has its hold. */
bool is_relied_on(const struct request *hold);

/* Returns true if two requests are for a common lock. */
bool requests_meet(const struct request *a, const struct request *b);

/* Returns the least true time for which a lease or a freeze with this TTL lasts. */
uint64_t term_of(uint64_t ttl_ms);

/* judge_log.c: what etcd has */

/* Follow a batch at the moment of its commit, and a restore. */
void judge_commit(const struct put *put);
void judge_restore(void);

/* Checks the lines that a host appends to its audit log. */
void judge_lines(
	const struct host *host, struct bytes lines, const struct chain_head *head, bool gap);

/* If a story sets this, each line must be dated within so many milliseconds of the true time of its commit. */
extern int64_t date_slack_ms;

/* The state that follows from all commits so far. It never restarts and loads no checkpoint. */
extern struct machine *observer;

/* judge_lease.c: leases, cooldowns, `latest`, slots and the outcomes of jobs */

/* Checks the numbers of slots and the outcome in the observer's next line. */
void judge_line(struct bytes line);

/* Notes the outcome with which a proposal of the next batch ends a hold. */
void judge_ending(const struct event *event);

/* Note the commit of a request, and check a new grant against `latest` and `every`. */
void judge_latest(const struct request *request);
void judge_terms(struct request *request, uint64_t token);

/* Check that the log has a lease that a process relies on, and all leases after a batch. */
void judge_lease(const struct request *hold);
void judge_leases(const struct batch *batch);

/* Checks that a host has withdrawn the lease of a request that it has refused, or is about to. */
void judge_refusal(const struct request *request);

/* Forgets all of that at a restore. */
void terms_forget(void);

/* judge_freeze.c: freezes, passes and reasons */

/* Follow the observer: a line, an outcome, and a new grant, which no freeze may keep out. */
void freezes_judge_line(const struct record *line);
void freezes_judge_outcome(const struct request *request, enum err err);
void freezes_judge_grant(const struct request *request);

/* Returns true if a request passes a freeze, and a waiter is frozen. */
bool may_overtake(const struct request *granted, const struct request *waiter);

/* Forgets all of that at a restore. */
void freezes_forget(void);

/* judge_beat.c: sessions that live by beats */

/* Notes the time of a commit, and checks that a host's deadline is within a TTL of each commit that it has not applied. */
void judge_commit_time(void);
void judge_watch(const struct host *host);

/* Return the observer's session of a host or NULL, and what etcd has as the beat of a session. */
struct session *session_of(const struct host *host);
struct etcd_reply beat_of(const struct session *session);

/* Checks that a transaction has left no beat of an ended session that it has put or ended. */
void judge_beats(const struct etcd_call *call);

/* Lets time pass over hosts that are at rest. All sessions must last, only elders may commit, and no other beats may exist.
 * Only a restore may leave one, and only while all hosts are elders. */
void judge_idle(uint64_t time);

/* judge_jobs.c: the records of jobs */

/* True if this run has that judge. It must be set before the rules have records. */
extern bool jobs_judged;

/* Follow the observer: its creation, a request in its next batch, a line, an outcome, and the end of that batch. */
void jobs_judge_begin(void);
void jobs_judge_proposal(const struct request *request);
void jobs_judge_line(struct bytes bytes);
void jobs_judge_outcome(const struct request *request, enum err err, uint64_t value);
void jobs_judge_batch(void);

/* Checks the records of a host that has applied all batches, if host::jobs_due has come. */
void jobs_judge_host(struct host *host);

/* Checks the observer's records, and that no process had a grant that was given back. */
void jobs_judge_rest(void);

/* Returns a member of the record that a job should have, or NULL if it should have none. */
const char *job_field(const char *name, uint32_t uid, enum field field);

/* judge_trouble.c: marks, early outcomes and acknowledgements. judge_jobs.c calls these. */

/* Follow the observer: its creation, a line before it is folded, and an outcome. */
void trouble_judge_begin(void);
void trouble_judge_line(struct fold *fold, struct json line);
void trouble_judge_outcome(
	const struct fold *fold, const struct request *request, enum err err, uint64_t value);

/* Checks that a line or a saved state has nothing that needs newer rules than the observer's. */
void rules_check(struct json json);

/* Returns true if a job is among those that the file of an acknowledgement or a forget names. */
bool job_is_named(const struct folded *job, const struct request *request);

/* Returns true if the user of such a request may change a job. */
bool job_is_own(const struct folded *job, const struct request *request);

/* judge_rest.c: the end */

/* Returns what keeps the hosts from being at rest, or NULL. */
const char *judge_unrest(void);

/* Checks the state and the files of hosts that are at rest. */
void judge_rest(void);

/* Writes the state of an engine, with the contents of its files. */
void state_write(const struct engine *engine, struct text *text);

/* Remembers the observer's state if a checkpoint is due. */
void judge_checkpoint(void);

/* Checks that etcd has all of a checkpoint, and that it loads as that state. Returns the bytes that a host has to read. */
size_t judge_stored(const struct mark *mark);

#endif
