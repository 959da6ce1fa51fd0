/* See partial_lease.h. */
#include "partial_lease.h"

#include <inttypes.h>

#include "base/output.h"
#include "base/str.h"
#include "client/mount/caller.h"
#include "client/mount/mount.h"
#include "client/mount/request.h"
#include "client/view/view.h"
#include "core/base/spec.h"
#include "explain/named.h"

/* Returns true if a request leaves it to the pool `pool` to choose a slot. */
static bool wants_any_slot(const struct request *request, const char *pool)
{
	char name[NAME_MAX_LEN + 1];
	uint64_t named = 0;

	for (const char *names = request->names; names_next(&names, name);)
		named += name_is_slot(name, pool);
	return named < take_count((uint32_t)request->take);
}

/* Returns true if the pool would give this request other slots than those of the caller's lease. Returns false if the request's
 * flags do not suit the pool, since the daemon's own refusal explains that better. */
static bool is_beside(const struct request *request, const struct party *lease, const char *pool)
{
	if (request->shared)
		return false;
	if (party_pool(lease, pool))
		return request->slots <= 1 && wants_any_slot(request, pool);
	return lease->slots > 1 && (uint64_t)lease->slots == request->slots;
}

/* Returns the advice on how to get what the request asks for. It does not suggest a second guard for --take, because that guard
 * would overwrite LOKT_SLOT with its own slots, and the command would not learn of the leased one. */
static const char *way_text(
	const struct request *request, const struct party *lease, const char *pool)
{
	if (request->take > 1)
		return str("release that lease, and take one with --take %" PRIu64, request->take);
	return offer("run it under that lease, and take the rest with a second guard:"
		     "\t%s guard %s --under-lease --owner %s%s -- lokt guard REST -- COMMAND",
		advice_lokt(), named_hold_name(lease, pool), request->owner,
		str_if(lease->slots > 1, " --slots %" PRId64, lease->slots));
}

static bool pool_refuse(const struct mount *mount, const struct request *request, const char *pool)
{
	struct lock_view *status = lock_status_read(mount, pool);
	struct caller caller;

	caller_find(&caller, mount, request->owner);
	const struct party *lease = status ? caller_lease(&caller, status) : nullptr;
	const bool refuses = lease && is_beside(request, lease, pool);

	if (refuses)
		say("%s: your lease in the pool %s does not cover this request, so the job would get other slots; %s",
			request->names, pool, way_text(request, lease, pool));
	view_free(status);
	return refuses;
}

bool partial_lease_refuse(const struct mount *mount, const struct request *request)
{
	char name[NAME_MAX_LEN + 1], pool[NAME_MAX_LEN + 1];

	/* With --take, a request for one slot also asks for others of its pool. */
	for (const char *names = request->names; names_next(&names, name);)
		if (pool_refuse(mount, request, name) ||
			(request->take > 1 && !request->slots && name_pool(name, pool) &&
				pool_refuse(mount, request, pool)))
			return true;
	return false;
}
