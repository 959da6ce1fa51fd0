/* Computes how long a host waits before it retries a call to etcd. See host.h.
 *
 * A call that was lost in a crash of etcd's leader needs a quick retry. A call that is only queued in a busy etcd needs
 * none. The host cannot tell the two apart. So it retries quickly only for as long as etcd may take to elect a new
 * leader, and only if its last commits were quick. */
#include <sys/param.h>

#include "fs/cluster/host/host.h"

#define EAGER_NS (700 * MS)    /* of waiting, after which the waits begin to grow */
#define BACKOFF_NS (1000 * MS) /* they grow up to this, or to a tenth of the TTL */
#define ROUND_NS (1000 * MS)   /* longer round trips count as this, or as a tenth of the TTL */

static uint64_t ttl_tenth(const struct cluster *cluster)
{
	return cluster->config.card.ttl_ms * MS / 10;
}

/* Only the first reply to a transaction counts, since later ones may come from a member that was paused. One slow
 * transaction may have waited for an election, so it takes two. */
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

/* A host that has committed nothing yet does not know that etcd is quick. One whose deadline is near tries a few times more. */
static uint64_t backoff(const struct cluster *cluster, uint64_t waited_ns)
{
	const uint64_t eager_ns = cluster->pace.measured ? EAGER_NS : 0;
	const uint64_t deadline_ns = cluster->membership->deadline_ns,
		       now_ns = cluster->now.boot_ns;
	const uint64_t wait_ns =
		MIN((MAX(waited_ns, eager_ns) - eager_ns) / 2, MIN(BACKOFF_NS, ttl_tenth(cluster)));

	return deadline_ns > now_ns ? MIN(wait_ns, (deadline_ns - now_ns) / 2) : wait_ns;
}

/* Rule "backoff". */
uint64_t pace_wait(const struct cluster *cluster, uint64_t waited_ns)
{
	const uint64_t backoff_ns = backoff(cluster, waited_ns);
	const uint64_t wait_ns = pace_jitter(cluster, MAX(2 * cluster->pace.round_ns, backoff_ns));

	return MAX(REPEAT_NS, wait_ns);
}
