/* See holders.h. */
#include "holders.h"

#include "core/state/claim.h"
#include "core/state/lock.h"
#include "fuzz.h"

/* Checks that two holds on a file are shared and of two owners, or of both kinds through one open file. */
static void pair_check(const struct claim *a, const struct claim *b)
{
	const bool readers = a->mode == MODE_SHARED && b->mode == MODE_SHARED;
	const bool one_file = claim_locker(a)->handle == claim_locker(b)->handle;

	if (a->kind != b->kind)
		CHECK(readers || one_file);
	else if (a->kind == HOLD_FLOCK)
		CHECK(readers && !one_file);
	else
		CHECK(readers && claim_locker(a)->owner != claim_locker(b)->owner);
}

void holders_check(const struct engine *engine, uint64_t file)
{
	const struct lock *lock = lock_of_file(engine, file);

	if (!lock)
		return;
	for (const struct list *a = lock->holders.next; a != &lock->holders; a = a->next)
		for (const struct list *b = a->next; b != &lock->holders; b = b->next)
			pair_check(claim_at(a), claim_at(b));
}
