/* Decides when this host sends its queued proposals as a batch. See state.h.
 *
 * A commit costs far more than one more proposal in a batch. So the host waits a moment if more proposals are likely to
 * follow. See rule "batch-delay" in ../README.md. */
#include <sys/param.h>

#include "core/rules/file_lock.h"
#include "fs/cluster/requests/state.h"

/* How long a release waits to share a batch with the next request. */
#define RELEASE_NS 300000
/* A claim that comes this soon after a release is assumed to be from the same process. */
#define RETURN_NS (1 * MS)
/* After grants, the next batch waits EACH_NS for each new holder's next request. In total it waits at most MOST_NS, and
 * no longer than a commit takes. */
#define EACH_NS 200000
#define MOST_NS (4 * MS)

void batch_delay_grant(struct cluster *cluster, uint64_t id)
{
	struct batch_delay *batch_delay = &cluster->requests->batch_delay;
	const uint64_t now_ns = cluster->now.boot_ns;

	if (engine_waited_for(cluster->machine->engine, id))
		return;
	if (now_ns > batch_delay->until_ns && list_empty(&cluster->requests->queue))
		batch_delay->awaited = 0;
	if (batch_delay->awaited++ == 0)
		batch_delay->began_ns = now_ns;
	batch_delay->until_ns = batch_delay->began_ns +
		MIN(batch_delay->awaited * EACH_NS, MIN(cluster->pace.round_ns, MOST_NS));
}

/* Returns true if `event` is a release that may wait to share a batch with the next request. That is so if nobody waits
 * for the lock. A close may also wait if its process will probably ask for a lock again at once. */
static bool is_lazy(const struct cluster *cluster, const struct event *event)
{
	const struct engine *engine = cluster->machine->engine;

	if (event->kind == EVENT_UNLOCK)
		return !event->request && !file_contended(engine, event->locker.file);
	return event->kind == EVENT_CLOSE &&
		(cluster->requests->batch_delay.returns || !engine_waited_for(engine, event->id));
}

void batch_delay_propose(struct cluster *cluster, const struct event *event, bool first)
{
	struct batch_delay *batch_delay = &cluster->requests->batch_delay;
	const uint64_t now_ns = cluster->now.boot_ns;

	if (event->request && batch_delay->awaited)
		batch_delay->awaited--;
	if (!is_lazy(cluster, event))
		batch_delay->due_ns = 0;
	else if (first)
		batch_delay->due_ns = now_ns + RELEASE_NS;
	batch_delay->returns =
		event->kind == EVENT_ACQUIRE && now_ns - batch_delay->closed_ns < RETURN_NS;
	if (event->kind == EVENT_CLOSE)
		batch_delay->closed_ns = now_ns;
}

bool batch_delay_is_over(struct cluster *cluster)
{
	const struct batch_delay *batch_delay = &cluster->requests->batch_delay;

	return is_due(cluster,
		MAX(batch_delay->due_ns, batch_delay->awaited ? batch_delay->until_ns : 0));
}
