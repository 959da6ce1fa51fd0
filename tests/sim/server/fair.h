/* Simulates fair names. Root declares the mutex t and the pool u, and then cancels waiters and puts them first, while all users
 * ask for those names. Other seeds use neither. */
#ifndef TESTS_SIM_FAIR_H
#define TESTS_SIM_FAIR_H

#include "world.h"

#define FAIR_STEPS 60 /* that such a schedule has more, so that queues can form */

/* The bits of the two names in declared::there. */
#define FAIR_T (1U << 30)
#define FAIR_U (1U << 31)

/* fair.c */

/* Returns true if this seed has fair names. */
bool fair_is_used(void);

/* Has root declare the next name, if they are not there yet. Returns false if the step is free for something else. */
bool fair_prepare(void);

/* If fair_is_used(), sometimes has a thread of root steer a waiter. Returns false if it started no call. */
bool fair_act(struct process *process, struct thread *thread);

/* judge_fair.c */

/* Returns true if a wish is for one of the two names. No group has them. */
bool wish_is_fair(const struct wish *wish);

/* Judges a grant of a fair name. `waits` says whether another request was surely in the queue then. */
void fair_granted(const struct request *request, const struct hold *hold,
	bool (*waits)(const struct request *other));

/* Judges a line `cancel` or `first`. `waiter` is the request that it is about, or NULL if that is gone. */
struct log_entry;
void steering_logged(const struct log_entry *entry, struct request *waiter);

#endif
