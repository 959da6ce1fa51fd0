/* See late_refusal.h. */
#include "late_refusal.h"

#include <stdlib.h>

#include "fs/files/lost/parking.h"

struct late_refusal {
	struct parked parked;
	struct request *request;
	uint64_t claim;
};

static bool refusal_is_blocked(struct daemon *daemon, struct parked *parked)
{
	const struct late_refusal *refusal = container_of(parked, struct late_refusal, parked);

	parking_watch(daemon);
	return engine_holds(daemon->host.engine, refusal->claim);
}

static bool refusal_wants(const struct parked *parked, uint64_t file)
{
	(void)parked;
	(void)file;
	return false;
}

/* Fails the request with ERR_DECLARED, even if `err` reports a timeout or that the daemon is stopping. */
static void refusal_end(struct daemon *daemon, struct parked *parked, enum err err)
{
	struct late_refusal *refusal = container_of(parked, struct late_refusal, parked);
	struct request *request = refusal->request;

	(void)err;
	free(refusal);
	request->type->done(daemon, request, ERR_DECLARED);
}

static void refusal_resume(struct daemon *daemon, struct parked *parked, uint32_t session)
{
	(void)session;
	refusal_end(daemon, parked, ERR_DECLARED);
}

bool refusal_delay(struct daemon *daemon, struct request *request, uint64_t claim)
{
	static const struct parked_type type = {
		refusal_is_blocked, refusal_wants, refusal_resume, refusal_end};
	const uint64_t now_ns = clock_mono();
	const bool pending =
		daemon->host.backend->commits_later && engine_holds(daemon->host.engine, claim);
	struct late_refusal *refusal = pending ? malloc(sizeof(*refusal)) : NULL;

	if (!refusal)
		return false;
	*refusal = (struct late_refusal){.request = request, .claim = claim};
	parked_init(&refusal->parked, &type, now_ns);
	parked_add(daemon, &refusal->parked, deadline_after(now_ns, CLUSTER_PATIENCE_MS));
	parking_watch(daemon);
	return true;
}
