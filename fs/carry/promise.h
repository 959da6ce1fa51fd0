/* Handles promises: replies that the previous server had not sent when it crashed, although their lines are in the log. */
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

/* Copies from the carry into `promises` each promise whose line has reached the log. `seq` is the number of the log's
 * last line. */
void promises_take(struct promises *promises, const struct carry_head *head, uint64_t seq);

/* Writes `promises` back into the carry, since this server too may crash before it has sent the replies. A crash during
 * this call loses none of them, because each promise stays in place or moves towards the start of the list. */
void promises_keep(const struct promises *promises, struct carry_head *head);

/* Returns the reply that was promised to the request with the FUSE id `unique`, or NULL if there is none. */
const struct carry_promise *promise_find(const struct promises *promises, uint64_t unique);

#endif
