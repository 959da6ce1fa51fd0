/* Delays a request until this host has applied every batch that was committed before the request arrived. See state.h.
 *
 * The host learns the number of those batches from a probe, which reads from a majority of etcd and commits nothing.
 * The probe must begin after the request has arrived. So all requests that arrive during one probe share the next one. */
#include <stdlib.h>

#include "fs/cluster/requests/state.h"

struct catch_up {
	struct list link; /* requests::catch_ups, in order of arrival */
	void *request;
	uint64_t after;  /* id of the last call to etcd before the request arrived */
	uint64_t count;  /* number of batches to wait for; NEVER until a probe returns */
	uint64_t due_ns; /* when the request fails */
};

static struct catch_up *catch_up_at(struct list *item)
{
	return container_of(item, struct catch_up, link);
}

enum err catch_up_add(struct cluster *cluster, void *request, enum outage outage)
{
	struct catch_up *catch_up = malloc(sizeof(*catch_up));
	const uint64_t patience_ms = outage == OUTAGE_ALL ? 0 : CLUSTER_PATIENCE_MS;

	if (!catch_up)
		return ERR_NO_MEMORY;
	*catch_up = (struct catch_up){.request = request,
		.after = cluster->calls,
		.count = NEVER,
		.due_ns = deadline_after(cluster->now.boot_ns, patience_ms)};
	list_add_before(&cluster->requests->catch_ups, &catch_up->link);
	return OK;
}

bool catch_ups_wait(const struct cluster *cluster)
{
	return !list_empty(&cluster->requests->catch_ups);
}

bool catch_ups_need_probe(const struct cluster *cluster)
{
	return catch_ups_wait(cluster) &&
		catch_up_at(cluster->requests->catch_ups.prev)->count == NEVER;
}

/* A probe counts only for the requests that arrived before it began, since an earlier probe could miss batches that the
 * request must see (rule "catch-up" in ../README.md). */
void catch_ups_probed(struct cluster *cluster, const struct etcd_reply *reply)
{
	list_each(item, following, &cluster->requests->catch_ups) {
		struct catch_up *catch_up = catch_up_at(item);

		if (catch_up->count == NEVER && catch_up->after < reply->id)
			catch_up->count = (uint64_t)reply->version;
	}
}

/* Answers the oldest waiting request with `err`, and removes it from the list. */
static void catch_up_answer(struct cluster *cluster, enum err err)
{
	struct catch_up *first = catch_up_at(cluster->requests->catch_ups.next);
	const struct answer answer = {.request = first->request, .err = err, .record = -1};

	list_remove(&first->link);
	free(first);
	cluster->ops.answer(cluster->ops.context, &answer);
}

void catch_ups_run(struct cluster *cluster)
{
	while (catch_ups_wait(cluster)) {
		const struct catch_up *first = catch_up_at(cluster->requests->catch_ups.next);

		if (!cluster->loading && cluster->machine->count >= first->count)
			catch_up_answer(cluster, OK);
		else if (cluster->own.phase == PHASE_ENDED || is_due(cluster, first->due_ns))
			catch_up_answer(cluster, ERR_LOG);
		else
			break;
	}
}

void catch_ups_finish(struct cluster *cluster)
{
	list_each(item, following, &cluster->requests->catch_ups)
		free(catch_up_at(item));
}
