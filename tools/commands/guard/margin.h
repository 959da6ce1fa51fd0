/* The deadlines of a hold. Another process can get the lock when a whole TTL has passed without a confirmation. So the hold
 * counts as lost after nine tenths of that time, and the job must be dead in the middle of the last tenth.
 *
 * A confirmation counts from when its request was sent, so a slow reply only shortens the hold. Times are milliseconds. */
#ifndef TOOLS_MARGIN_H
#define TOOLS_MARGIN_H

#include <stdbool.h>
#include <stdint.h>

#define NEVER INT64_MAX

struct deadlines {
	int64_t check_ms; /* when to ask for the next confirmation */
	int64_t lost_ms;  /* when the hold counts as lost without one */
	int64_t kill_ms;  /* when the job gets SIGKILL, whatever --kill-after says */
};

#define NO_DEADLINES ((struct deadlines){NEVER, NEVER, NEVER})

/* Returns the earlier of two times. */
static inline int64_t least(int64_t a, int64_t b)
{
	return a < b ? a : b;
}

/* Return the deadlines after a renewal: of a hold or a lease with this TTL (0: none), and of the lease of --grace. */
struct deadlines ttl_deadlines(int64_t sent_ms, int64_t ttl_ms);
struct deadlines grace_deadlines(int64_t sent_ms, int64_t ttl_ms);

/* Returns those of a host's session. The daemon gives it up at `until_ms`, which has been at most `span_ms` ahead. */
struct deadlines session_deadlines(int64_t until_ms, int64_t span_ms, int64_t now_ms);

/* Returns the last tenth of a TTL. */
int64_t margin_ms(int64_t ttl_ms);

/* Convert between --grace and the TTL of its lease. */
int64_t ttl_of_grace(int64_t grace_ms);
int64_t grace_of_ttl(int64_t ttl_ms);

#endif
