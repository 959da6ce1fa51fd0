/* See promise.h. */
#include "promise.h"

#include "barrier.h"
#include "fs/system/fuse/wire.h"

void promises_take(struct promises *promises, const struct carry_head *head, uint64_t seq)
{
	for (uint32_t i = 0; i < head->n_promises; i++)
		if (head->promises[i].seq <= seq)
			promises->list[promises->count++] = head->promises[i];
}

const struct carry_promise *promise_find(const struct promises *promises, uint64_t unique)
{
	for (size_t i = 0; i < promises->count; i++)
		if (wire_order(promises->list[i].unique) == wire_order(unique))
			return &promises->list[i];
	return NULL;
}

/* Overwrites `promise` with `from`, a promise whose line is in the log. Sets `seq` to 0, so that the promise stays
 * valid whatever numbers later lines get. `unique` is written last, in case the server crashes halfway. */
static void promise_write(struct carry_promise *promise, const struct carry_promise *from)
{
	if (promise->unique != from->unique) {
		promise->unique = 0;
		in_this_order();
		promise->token = from->token;
		promise->error = from->error;
	}
	promise->seq = 0;
	in_this_order();
	promise->unique = from->unique;
}

void promises_keep(const struct promises *promises, struct carry_head *head)
{
	uint32_t count = 0;

	for (size_t i = 0; i < promises->count && count < CARRY_PROMISES_MAX - EFFECTS_MAX; i++)
		promise_write(&head->promises[count++], &promises->list[i]);
	in_this_order();
	head->n_promises = count;
	in_this_order();
	head->n_kept = count;
}
