/* See breaker.h. */
#include "breaker.h"

#include <stdatomic.h>
#include <sys/vfs.h>

#include "gate.h"
#include "playground/nodes/board.h"
#include "base/system.h"
#include "playground/web/thread.h"

enum { PROBE_MS = 200, HANG_MS = 2000, TRIAL_MS = 1500 };

/* The one request that the half-open circuit breaker has admitted, or NULL. */
static const struct http_request *_Atomic trial;

/* Runs the thread that detects a hung mount. It keeps calling statfs(2), which the kernel never caches, and records
 * when each call began. A call that fails is not a hang, since it blocks no thread. */
static void *probe(void *data)
{
	const struct web_options *options = data;
	struct security_report *report = &board->nodes[options->node_id].security;

	for (;; sleep_ms(PROBE_MS)) {
		struct statfs unused;

		report->probe_ms = monotonic_ms();
		statfs(options->mount, &unused);
		if (breaker_state(options->node_id) == CIRCUIT_OPEN)
			report->trial_ms = monotonic_ms() + TRIAL_MS;
		report->probe_ms = 0;
	}
	return NULL;
}

bool breaker_start(const struct web_options *options)
{
	return web_thread(probe, options);
}

enum circuit breaker_state(int id)
{
	const struct security_report *report = &board->nodes[id].security;
	int64_t now = monotonic_ms(), since = report->probe_ms;

	if (since && now - since > HANG_MS)
		return CIRCUIT_OPEN;
	return now < report->trial_ms ? CIRCUIT_HALF_OPEN : CIRCUIT_CLOSED;
}

bool breaker_admit(struct http_request *request)
{
	const struct http_request *none = NULL;
	int id = http_options(request)->node_id;
	enum circuit state = breaker_state(id);

	if (state == CIRCUIT_CLOSED ||
		(state == CIRCUIT_HALF_OPEN &&
			atomic_compare_exchange_strong(&trial, &none, request)))
		return true;
	return gate_refuse(request, GUARD_CIRCUIT, 503,
		"the mount of node %d %s; try again, or use another node", id,
		state == CIRCUIT_OPEN ? "hangs" : "is recovering from a hang");
}

void breaker_finish(const struct http_request *request)
{
	if (trial == request)
		trial = NULL;
}
