/* See margin.h. */
#include "margin.h"

#define CONFIRM_MS 1500 /* time for a renewal after an outage, with its retries */

int64_t margin_ms(int64_t ttl_ms)
{
	return ttl_ms / 10;
}

struct deadlines ttl_deadlines(int64_t sent_ms, int64_t ttl_ms)
{
	const int64_t lost_ms = sent_ms + ttl_ms - margin_ms(ttl_ms);

	if (ttl_ms == 0)
		return NO_DEADLINES;
	return (struct deadlines){sent_ms + ttl_ms / 3, lost_ms, lost_ms + margin_ms(ttl_ms) / 2};
}

/* Schedules the renewals so that the lease survives an outage of the full grace time, even one that begins just before
 * a renewal. `spare_ms`, by which the lease's deadline exceeds the grace, must cover the interval between renewals and
 * the renewal after the outage.
 *
 * That makes 10 renewals per grace time, or up to 32 for a grace below a minute. Each costs an etcd commit and a log
 * entry on every host, which comes to 5 MB a day for --grace 1m. */
struct deadlines grace_deadlines(int64_t sent_ms, int64_t ttl_ms)
{
	struct deadlines deadlines = ttl_deadlines(sent_ms, ttl_ms);
	const int64_t spare_ms = deadlines.lost_ms - sent_ms - grace_of_ttl(ttl_ms);
	const int64_t pace_ms = least(spare_ms * 4 / 5, spare_ms - CONFIRM_MS);

	deadlines.check_ms = sent_ms + (pace_ms > spare_ms / 4 ? pace_ms : spare_ms / 4);
	return deadlines;
}

/* The daemon's `until_ms` already leaves out the last tenth of the session's TTL. So `span_ms` is at most nine tenths
 * of that TTL, which is why it is scaled by 10/9. */
struct deadlines session_deadlines(int64_t until_ms, int64_t span_ms, int64_t now_ms)
{
	return (struct deadlines){now_ms + (until_ms - now_ms) / 3, until_ms,
		until_ms + margin_ms(span_ms * 10 / 9) / 2};
}

int64_t ttl_of_grace(int64_t grace_ms)
{
	return grace_ms + grace_ms / 4;
}

int64_t grace_of_ttl(int64_t ttl_ms)
{
	return ttl_ms - ttl_ms / 5;
}
