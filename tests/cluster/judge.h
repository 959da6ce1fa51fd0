/* The judge sees all hosts at once, in true time. README.md lists what it demands. */
#ifndef TESTS_CLUSTER_JUDGE_H
#define TESTS_CLUSTER_JUDGE_H

#include "process.h"
#include "store.h"

/* judge.c: what processes see */

/* Checks that a server does not begin to answer with a grant after its deadline. */
void judge_deadline(const struct answer *answer);

/* Check an answer against the log, a new hold against all others, and that a lost hold had a reason to end. */
void judge_answer(const struct request *request);
void judge_grant(const struct request *hold);
void judge_loss(const struct request *hold);

/* Checks that a server owes nothing before the time until which it wants to sleep. */
void judge_sleep(struct host *host, uint64_t wake_ns);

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

/* The state that follows from all commits so far. It never restarts and loads no checkpoint. */
extern struct machine *observer;

/* judge_rest.c: the end */

/* Returns what keeps the hosts from being at rest, or NULL. */
const char *judge_unrest(void);

/* Checks the state and the files of hosts that are at rest. */
void judge_rest(void);

#endif
