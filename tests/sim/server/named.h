/* Simulates pools with named slots. Root declares the pools p and q, and then freezes, retires, adds and restricts their
 * slots, while all users ask for them. Other seeds use none of these names. */
#ifndef TESTS_SIM_NAMED_H
#define TESTS_SIM_NAMED_H

#include "world.h"

#define NAMED_STEPS 40 /* that such a schedule has more, since it begins with the declarations */

/* The names that root declares: the slots, and after them the pools. A name's index is its bit in `struct declared`. */
#define NAMED_SLOTS 6
#define NAMED_ALL 8
extern const char *const named_names[NAMED_ALL];

/* named.c */

/* Returns true if this seed has such pools. */
bool named_is_used(void);

/* Returns true while a call changes declared/. The kernel lets one call at a time change a folder. */
bool folder_is_locked(void);

/* Has root declare the next name, if the pools are not there yet. Returns false if the step is free for something else. */
bool named_prepare(void);

/* If named_is_used(), sometimes has a thread of root take a slot out of service or put one back. Returns false if it started
 * no call. */
bool named_act(struct process *process, struct thread *thread);

/* judge_named.c */

/* Adds the pool of each slot to the names of a request, as the log does. */
void wish_complete(struct wish *wish);

/* Returns true if two wishes share a name that only one can have. The name of such a pool is none. */
bool wishes_clash(const struct wish *a, const struct wish *b);

/* Returns true if a hold with the terms `held` may be the grant of a wish: it is the same, but for the chosen slots. */
bool wish_answered_by(const struct wish *wish, const struct wish *held);

/* Returns true if a wish names a slot that is not declared, or needs more slots than are in service. */
bool wish_is_short(const struct wish *wish);

/* Returns true if a wish names a slot that does not admit its user. */
bool named_forbids(const struct wish *wish);

/* Says whether the waiter `other` comes before `request`. */
typedef bool precedes_fn(const struct request *other, const struct request *request);

/* Returns true if the holders, and the waiters that precede a request, leave it too few slots. */
bool named_bars(const struct request *request, precedes_fn *precedes);

/* Judges the slots of a grant: they are in service, and no waiter that precedes it needed them. */
void named_granted(const struct request *request, const struct hold *hold, precedes_fn *precedes);

/* Judges the slots in the text that a holder reads. */
void named_read(
	const struct process *process, const struct hold *hold, const char *data, size_t len);

/* Judge a line about a file in declared/, and the answer to a call there. */
struct log_entry;
void declared_logged(const struct log_entry *entry);
void declared_answered(const struct process *process, const struct thread *thread, int err);

#endif
