/* The deadlines of a hold. Another process can get the lock when a whole TTL has passed without a confirmed renewal. So
 * the hold counts as lost after nine tenths of the TTL, and the job must be dead by the middle of the last tenth.
 *
 * A confirmation counts from when its request was sent, so a slow reply only shortens the hold. Times are milliseconds. */
#ifndef TOOLS_MARGIN_H
#define TOOLS_MARGIN_H

#include <stdbool.h>
#include <stdint.h>

#define NEVER INT64_MAX

struct deadlines {
	int64_t check_ms; /* when to renew or confirm the hold next */
	int64_t lost_ms;  /* when the hold counts as lost, unless it is confirmed before */
	int64_t kill_ms;  /* when the job gets SIGKILL, whatever --kill-after says */
};

#define NO_DEADLINES ((struct deadlines){NEVER, NEVER, NEVER})

/* Returns the earlier of two times. */
static inline int64_t least(int64_t a, int64_t b)
{
	return a < b ? a : b;
}

/* Both return the deadlines after a confirmed renewal that was sent at `sent_ms`. ttl_deadlines() is for a hold or a
 * lease with the TTL `ttl_ms`, where 0 means no TTL and no deadlines. grace_deadlines() is for the lease of --grace, and
 * differs only in an earlier next renewal. */
struct deadlines ttl_deadlines(int64_t sent_ms, int64_t ttl_ms);
struct deadlines grace_deadlines(int64_t sent_ms, int64_t ttl_ms);

/* Returns the deadlines of a hold that depends on its host's etcd session. The daemon gives the session up at `until_ms`.
 * `span_ms` is the most time that the session was ever seen to have left. */
struct deadlines session_deadlines(int64_t until_ms, int64_t span_ms, int64_t now_ms);

/* Returns the safety margin of a TTL, which is a tenth of it. */
int64_t margin_ms(int64_t ttl_ms);

/* ttl_of_grace() returns the TTL of the lease that a --grace of `grace_ms` needs. grace_of_ttl() is its inverse. */
int64_t ttl_of_grace(int64_t grace_ms);
int64_t grace_of_ttl(int64_t ttl_ms);

#endif
