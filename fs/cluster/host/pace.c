/* Computes how long a host waits before it retries a call to etcd. See host.h.
 *
 * A call that was lost in a crash of etcd's leader needs a quick retry. A call that is only queued in a busy etcd needs
 * none. The host cannot tell the two apart. So it retries quickly only for as long as etcd may take to elect a new
 * leader, and only if its last commits were quick. */
#include <sys/param.h>

#include "fs/cluster/host/host.h"

/* The waits between retries begin to grow once a call has waited this long in total. */
#define EAGER_NS (700 * MS)
/* The backoff grows up to this, or to a tenth of the TTL if that is less. */
#define BACKOFF_NS (1000 * MS)
/* A measured round trip is capped at this, or at a tenth of the TTL if that is less. */
#define ROUND_NS (1000 * MS)

static uint64_t ttl_tenth(const struct cluster *cluster)
{
	return cluster->own.ttl_ms * MS / 10;
}

/* Measures only the first reply to a transaction, since later ones may come from a member that was paused. Uses the
 * shorter of the last two round trips, because a single slow transaction may just have waited for an election. */
void pace_note(struct cluster *cluster, const struct etcd_reply *reply)
{
	const uint64_t took_ns = MIN(reply->took_ns, MIN(ROUND_NS, ttl_tenth(cluster)));
	const uint64_t both_ns = MIN(took_ns, cluster->pace.took_ns);

	if (!reply->took_ns || reply->id <= cluster->pace.measured)
		return;
	cluster->pace.measured = reply->id;
	cluster->pace.took_ns = took_ns;
	cluster->pace.round_ns = MAX(both_ns, (cluster->pace.round_ns + both_ns) / 2);
}

uint64_t pace_jitter(const struct cluster *cluster, uint64_t time_ns)
{
	const uint64_t mixed = (cluster->membership->mount + cluster->calls + cluster->repeats) *
		UINT64_C(0x9e3779b97f4a7c15);

	return time_ns * 3 / 4 + time_ns / 512 * (mixed >> 56);
}

/* Returns the backoff for a call that has waited `waited_ns` so far. It is 0 for the first EAGER_NS, except on a host
 * that has measured no transaction yet and so does not know that etcd is quick. While the session's deadline lies
 * ahead, the backoff is at most half the time left, so that the host gets a few more attempts. */
static uint64_t backoff(const struct cluster *cluster, uint64_t waited_ns)
{
	const uint64_t eager_ns = cluster->pace.measured ? EAGER_NS : 0;
	const uint64_t deadline_ns = cluster->membership->deadline_ns,
		       now_ns = cluster->now.boot_ns;
	const uint64_t wait_ns =
		MIN((MAX(waited_ns, eager_ns) - eager_ns) / 2, MIN(BACKOFF_NS, ttl_tenth(cluster)));

	return deadline_ns > now_ns ? MIN(wait_ns, (deadline_ns - now_ns) / 2) : wait_ns;
}

/* The wait is twice etcd's round-trip time or the backoff, whichever is longer, with jitter. It is never below
 * REPEAT_NS (rule "backoff" in ../README.md). */
uint64_t pace_wait(const struct cluster *cluster, uint64_t waited_ns)
{
	const uint64_t backoff_ns = backoff(cluster, waited_ns);
	const uint64_t wait_ns = pace_jitter(cluster, MAX(2 * cluster->pace.round_ns, backoff_ns));

	return MAX(REPEAT_NS, wait_ns);
}
