/* Tells a user what blocks a command that waits for a lock, and keeps a user at a terminal informed. */
#ifndef TOOLS_WAITING_H
#define TOOLS_WAITING_H

#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

#include "refusal.h"

/* What a user at a terminal has been told. It starts as zeros. */
struct waiting_news {
	bool told;
	uint64_t holders; /* a digest of the holders at the last notice */
	unsigned pause_s; /* when to call waiting_renew() next; 0: never */
};

/* A process that waits for a lock. */
struct waiting {
	const struct mount *mount;
	enum deed deed;
	const struct request *request;
	pid_t waiter;
	struct waiting_news *news; /* NULL if standard error is no terminal */
};

/* Reports what blocks the waiter. On a terminal it also says how many wait ahead, and updates waiting::news. */
void waiting_say(const struct waiting *waiting);

/* Reports it again if the holder has changed, the waiter is in the foreground, and it is among the first three in the queue.
 * waiting::news must not be NULL, and is updated. */
void waiting_renew(const struct waiting *waiting);

#endif
