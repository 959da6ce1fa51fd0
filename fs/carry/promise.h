/* Promises: replies that the previous server had not sent when it crashed, although their lines are in the log. */
#ifndef FS_PROMISE_H
#define FS_PROMISE_H

#include <stddef.h>
#include <stdint.h>

#include "carry.h"

struct daemon;

struct promises {
	struct carry_promise list[CARRY_PROMISES_MAX];
	size_t count;
};

/* Takes those that count from what was carried over: the log has got as far as line `seq`. */
void promises_take(struct promises *promises, const struct carry_head *head, uint64_t seq);

/* Keeps them for the next server: this one may die before it has given the answers. None is missing in between, since each
 * moves towards the first or stays. */
void promises_keep(const struct promises *promises, struct carry_head *head);

/* What the request of this number was promised; NULL: nothing. */
const struct carry_promise *promise_find(const struct promises *promises, uint64_t unique);

#endif
