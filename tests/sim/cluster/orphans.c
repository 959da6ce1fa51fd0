/* Simulates the holds that outlive an orderly stop of their mount, and the daemon that closes them. See process.h. */
#include "core/rules/hosts.h"
#include "process.h"

bool acts_handover;

void holds_orphan(struct host *host)
{
	requests_each(request, host)
		request_end(request);
	processes_each(process) {
		if (process->host != host)
			continue;
		if (process->hold && KIND(process->hold) == EVENT_ACQUIRE)
			process->hold->orphan = true;
		else
			process->hold = nullptr;
		process->open = 0;
	}
}

/* A lock on a file may have the ticket of an earlier request, which the process has converted. */
static bool is_open(const struct host *host, uint64_t id, uint64_t handle)
{
	processes_each(process) {
		const struct request *hold = process->hold;

		if (process->host == host && hold && hold->orphan &&
			(hold->answer.id == id || (handle && TICKET(hold) == handle)))
			return true;
	}
	return false;
}

bool orphans_close(struct host *host)
{
	const struct engine *engine = cluster_engine(host->cluster);
	uint64_t id = claim_id(cluster_host(host->cluster), 0), handle;
	bool closed = false;
	enum err err;

	while (host_is(host, CLUSTER_SERVING) && (id = host_claim_after(engine, id, &handle)) &&
		claim_number(id) < host->config.first_ticket) {
		struct request *hold = request_find(claim_number(id));
		const struct proposal close = {.event = {.kind = EVENT_CLOSE, .id = id}};

		if (hold->closed_by == host->servers + 1 || engine_waits(engine, id) ||
			(is_open(host, id, handle) && engine_holds(engine, id)))
			continue;
		hold->closed_by = host->servers + 1;
		do
			SERVER(host, err = cluster_propose(host->cluster, &close));
		while (err == ERR_NO_MEMORY);
		closed = true;
	}
	return closed;
}
