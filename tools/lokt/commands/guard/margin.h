/* Computes when guard must renew a hold, give it up, and kill the job. Another process can get the lock once a whole TTL
 * has passed without a renewal. So guard gives the hold up after 90% of the TTL, and kills the job at 95%.
 *
 * The TTL counts from when the last confirmed renewal was sent, so a slow reply errs on the safe side. Times are
 * milliseconds. */
#ifndef TOOLS_MARGIN_H
#define TOOLS_MARGIN_H

#include <stdbool.h>
#include <stdint.h>

#include "core/base/number.h"

#define NEVER INT64_MAX

struct deadlines {
	int64_t check_ms; /* when to renew or confirm the hold next */
	int64_t lost_ms;  /* when the hold counts as lost, unless the daemon confirms it first */
	int64_t kill_ms; /* when the job gets SIGKILL, even if --kill-after would allow more time */
};

#define NO_DEADLINES ((struct deadlines){NEVER, NEVER, NEVER})

/* Both return when to renew, give up and kill, given that the last confirmed renewal was sent at `sent_ms`.
 * ttl_deadlines() is for any hold or lease, and returns NO_DEADLINES if `ttl_ms` is 0. grace_deadlines() is for the lease
 * of --grace, and differs only in that it renews sooner. */
struct deadlines ttl_deadlines(int64_t sent_ms, int64_t ttl_ms);
struct deadlines grace_deadlines(int64_t sent_ms, int64_t ttl_ms);

/* Returns the deadlines of a hold in a cluster, where the daemon gives up its session at `until_ms`. `span_ms` is the
 * longest remaining time that the session was seen to have, from which its TTL is estimated. */
struct deadlines session_deadlines(int64_t until_ms, int64_t span_ms, int64_t now_ms);

/* Returns a tenth of `ttl_ms`. Guard gives a hold up this long before its TTL expires. */
int64_t margin_ms(int64_t ttl_ms);

/* ttl_of_grace() returns the TTL that a lease needs to survive an outage of `grace_ms`. grace_of_ttl() is its inverse. */
int64_t ttl_of_grace(int64_t grace_ms);
int64_t grace_of_ttl(int64_t ttl_ms);

#endif
