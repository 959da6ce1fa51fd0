/* Decides when this host sends its queued proposals as a batch. See state.h.
 *
 * A commit costs far more than one more proposal in a batch. So the host waits a moment if more proposals are likely to
 * follow. Rule "gather". */
#include <sys/param.h>

#include "core/rules/file_lock.h"
#include "fs/cluster/requests/state.h"

#define RELEASE_NS 300000  /* a release waits so long for the next request */
#define RETURN_NS (1 * MS) /* a claim so soon after a release is taken for the same process's */
#define EACH_NS 200000     /* the queue waits so long for each process that was just answered */
#define MOST_NS (4 * MS)   /* but no longer than this, or than a commit takes */

void gather_grant(struct cluster *cluster, uint64_t id)
{
	struct gather *gather = &cluster->requests->gather;
	const uint64_t now_ns = cluster->now.boot_ns;

	if (engine_waited_for(cluster->machine->engine, id))
		return;
	if (now_ns > gather->until_ns && list_empty(&cluster->requests->queue))
		gather->awaited = 0;
	if (gather->awaited++ == 0)
		gather->began_ns = now_ns;
	gather->until_ns = gather->began_ns +
		MIN(gather->awaited * EACH_NS, MIN(cluster->pace.round_ns, MOST_NS));
}

/* Returns true for a release that may wait for the next request: nobody waits for it, or its process is likely to claim again. */
static bool is_lazy(const struct cluster *cluster, const struct event *event)
{
	const struct engine *engine = cluster->machine->engine;

	if (event->kind == EVENT_UNLOCK)
		return !event->request && !file_contended(engine, event->locker.file);
	return event->kind == EVENT_CLOSE &&
		(cluster->requests->gather.returns || !engine_waited_for(engine, event->id));
}

void gather_propose(struct cluster *cluster, const struct event *event, bool first)
{
	struct gather *gather = &cluster->requests->gather;
	const uint64_t now_ns = cluster->now.boot_ns;

	if (event->request && gather->awaited)
		gather->awaited--;
	if (!is_lazy(cluster, event))
		gather->due_ns = 0;
	else if (first)
		gather->due_ns = now_ns + RELEASE_NS;
	gather->returns = event->kind == EVENT_ACQUIRE && now_ns - gather->closed_ns < RETURN_NS;
	if (event->kind == EVENT_CLOSE)
		gather->closed_ns = now_ns;
}

bool gather_is_over(struct cluster *cluster)
{
	const struct gather *gather = &cluster->requests->gather;

	return is_due(cluster, MAX(gather->due_ns, gather->awaited ? gather->until_ns : 0));
}
