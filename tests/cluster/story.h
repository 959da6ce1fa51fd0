/* The stories of the rules, and the words that they are told in. The judge watches them like any schedule. */
#ifndef TESTS_CLUSTER_STORY_H
#define TESTS_CLUSTER_STORY_H

#include "judge.h"
#include "net.h"

#define TTL (10 * SECOND) /* of sessions */
#define HOUR (3600 * SECOND)

#define expect(condition) must(condition, "%s() expected %s", __func__, #condition)

/* The stories of the rules 1 to 9, 10 to 18, 19 to 22, 23 to 29, 30 and 31, 32 to 34, and from 35 on. Each list ends with NULL. A story begins with three hosts that serve. */
extern void (*const session_stories[])(void), (*const state_stories[])(void),
	(*const operator_stories[])(void), (*const lease_stories[])(void),
	(*const host_stories[])(void), (*const etcd_stories[])(void),
	(*const series_stories[])(void);
extern void (*const quiet_stories[])(void);    /* 42 and 43 */
extern void (*const runner_stories[])(void);   /* 45 and 46 */
extern void (*const member_stories[])(void);   /* 47 and 48 */
extern void (*const slow_stories[])(void);     /* 44 */
extern void (*const beat_stories[])(void);     /* 38 to 41 */
extern void (*const cooldown_stories[])(void); /* 49 to 51 */
extern void (*const job_stories[])(void);      /* 52 and 53 */
extern void (*const rate_stories[])(void);     /* 54 and 55 */
extern void (*const load_stories[])(void);     /* 56 and 57 */
extern void (*const retry_stories[])(void);    /* 58 */
extern void (*const record_stories[])(void);   /* 59 */
extern void (*const rights_stories[])(void);   /* 60 */
extern void (*const label_stories[])(void);    /* 61 */
extern void (*const etcd_id_stories[])(void);  /* 62 */
extern void (*const trouble_stories[])(void);  /* 63 */

/* Returns a new process on a host. */
struct process *on(int host);

/* Wait for the answer to a request. It must be this error, or a success. */
struct request *ends(struct request *request, enum err err);
struct request *succeeds(struct request *request);

/* A new process gets a lock, or has to wait for it. */
struct request *holder(int host, const char *spec);
struct request *waiter(int host, const char *spec);

/* Has a host commit so many batches. */
void beats(int host, int count);

/* Has h0 commit until so many more checkpoints are stored. */
void checkpoints_pass(int count);

/* Waits until the compaction that the last checkpoint asked for is done. */
void compaction_passes(void);

/* Creates files/f. Returns its number. */
uint64_t file_create(void);

/* Creates or removes a file in declared/. Its mode lets a team take and freeze the name. */
struct request *declared_change(enum record_kind kind, const char *file);

/* Returns a process whose host has found that it is in that team, or that it is a stranger. */
struct process *user_on(int host, bool member);

/* Makes a host number its grants in its own way. */
void corrupt(struct host *host);

/* Has more hosts join, one after the other, until so many serve. */
void hosts_grow(int count);

/* Waits until all hosts serve. */
void all_serve(void);

#endif
