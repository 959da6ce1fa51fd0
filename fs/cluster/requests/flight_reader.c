/* Delays a process that reads the status until the closes that this host has sent to etcd are applied. The reader needs
 * no commit of its own, since no proposal is queued behind those closes. See state.h, and rule "catch-up" in
 * ../README.md. */
#include <stdlib.h>

#include "fs/cluster/requests/state.h"

struct flight_reader {
	struct list link; /* requests::readers, in order of arrival */
	void *request;
	uint64_t due_ns; /* when to answer even if the closes are not applied yet */
};

enum err flight_reader_add(struct cluster *cluster, void *request, uint64_t patience_ms)
{
	struct flight_reader *reader = malloc(sizeof(*reader));

	if (!reader)
		return ERR_NO_MEMORY;
	*reader = (struct flight_reader){
		.request = request, .due_ns = deadline_after(cluster->now.boot_ns, patience_ms)};
	list_add_before(&cluster->requests->readers, &reader->link);
	return OK;
}

void flight_readers_answer(struct cluster *cluster, bool all)
{
	list_each(item, following, &cluster->requests->readers) {
		struct flight_reader *reader = container_of(item, struct flight_reader, link);
		const struct answer answer = {.request = reader->request, .record = -1};

		if (!all && !is_due(cluster, reader->due_ns))
			break;
		list_remove(item);
		free(reader);
		cluster->ops.answer(cluster->ops.context, &answer);
	}
}

void flight_readers_finish(struct cluster *cluster)
{
	list_each(item, following, &cluster->requests->readers)
		free(container_of(item, struct flight_reader, link));
}
