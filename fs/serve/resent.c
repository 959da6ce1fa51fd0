/* See resent.h. */
#include "resent.h"

#include <stdlib.h>
#include <string.h>

#include "fs/files/common/daemon.h"
#include "fs/system/fuse/fuse.h"
#include "session.h"

static int resent_compare(const void *a, const void *b)
{
	const struct resent *x = a, *y = b;
	uint64_t p = wire_order(x->wire.unique), q = wire_order(y->wire.unique);

	return p < q ? -1 : p > q;
}

struct resent *resent_find(const struct resents *resents, uint64_t unique)
{
	const struct resent key = {.wire.unique = unique};

	return resents->count ? bsearch(&key, resents->list, resents->count, sizeof(*resents->list),
					resent_compare)
			      : NULL;
}

/* Appends a request with room for its bytes. Returns NULL if there is no memory. */
static struct resent *resent_add(struct resents *resents, uint32_t copy, size_t len)
{
	size_t room = resents->count;
	struct resent *more = resents->list;

	if ((room & (room - 1)) == 0) /* full at every power of two */
		more = realloc(more, (room ? room * 2 : 1) * sizeof(*more));
	if (!more)
		return NULL;
	resents->list = more;
	more[resents->count] = (struct resent){.data = malloc(len), .len = len, .copy = copy};
	return more[resents->count].data ? &more[resents->count++] : NULL;
}

/* Adds the requests of the spool that still wait for a reply. Returns false if there is no memory. */
static bool spooled_add(struct daemon *daemon, struct resents *resents)
{
	const struct spool *spool = &daemon->carry.spool;

	for (uint32_t copy = 0; (copy = spool_next(spool, copy));) {
		char start[SPOOL_BLOCK_DATA];
		const size_t len = spool_read(spool, copy, start, sizeof(start));
		struct resent *resent;
		struct wire wire;

		wire_read(start, len < sizeof(start) ? len : sizeof(start), &wire);
		if (wire.kind == WIRE_SILENT ||
			!wire_waits(fuse_session_fd(daemon->session), wire.unique))
			continue;
		if (!(resent = resent_add(resents, copy, len)))
			return false;
		spool_read(spool, copy, resent->data, len);
		wire_read(resent->data, len, &resent->wire);
		if (wire_order(wire.unique) > daemon->host.inherited)
			daemon->host.inherited = wire_order(wire.unique);
	}
	return true;
}

/* Adds all that the kernel has. Returns false if there is no memory. */
static bool unread_add(struct daemon *daemon, struct resents *resents)
{
	struct spool *spool = &daemon->carry.spool;
	size_t len;

	while ((len = session_read(daemon)) > 0) {
		const void *data = session_buffer(daemon);
		struct resent *resent = resent_add(resents, spool_add(spool, data, len), len);

		if (!resent)
			return false;
		memcpy(resent->data, data, len);
		wire_read(data, len, &resent->wire);
		spool_rewind(spool);
	}
	return true;
}

/* Sorts the requests, and keeps one of each. A request of the last batch may be in the spool twice. */
static void resents_sort(struct resents *resents)
{
	struct resent *list = resents->list;
	size_t count = 0;

	if (resents->count)
		qsort(list, resents->count, sizeof(*list), resent_compare);
	for (size_t i = 0; i < resents->count; i++)
		if (count && list[i].wire.kind != WIRE_SILENT &&
			list[i].wire.unique == list[count - 1].wire.unique)
			free(list[i].data);
		else
			list[count++] = list[i];
	resents->count = count;
}

static void interrupts_match(const struct resents *resents)
{
	for (size_t i = 0; i < resents->count; i++) {
		const uint64_t unique = resents->list[i].wire.interrupted;
		struct resent *resent = unique ? resent_find(resents, unique) : NULL;

		if (resent)
			resent->interrupted = true;
	}
}

bool resents_read(struct daemon *daemon, struct resents *resents)
{
	if (!spooled_add(daemon, resents) || !unread_add(daemon, resents))
		return false;
	resents_sort(resents);
	interrupts_match(resents);
	return true;
}

void resent_handle(struct daemon *daemon, struct resent *resent)
{
	if (!resent->data)
		return;
	if (resent->wait &&
		!(daemon->carry.waits[resent->wait].since_ns & (CARRY_WAITS | CARRY_PARKED))) {
		carry_wait_remove(&daemon->carry, resent->wait);
		resent->wait = 0;
	}
	daemon->call.requeued = resent->wait;
	daemon->call.withdrawn = resent->interrupted;
	daemon->call.copy = resent->copy;
	session_handle(daemon, resent->data, resent->len);
	daemon->call.requeued = 0;
	daemon->call.withdrawn = false;
	free(resent->data);
	resent->data = NULL;
}

void resents_date(const struct daemon *daemon, struct resents *resents)
{
	uint64_t next_ns = UINT64_MAX;

	for (size_t i = resents->count; i-- > 0;) {
		struct resent *resent = &resents->list[i];
		const uint64_t since_ns =
			resent->wait ? daemon->carry.waits[resent->wait].since_ns : 0;

		if (since_ns && !(since_ns & CARRY_CAME_BACK))
			next_ns = since_ns;
		if (resent_may_wait(resent))
			resent->since_ns = since_ns ? since_ns : next_ns;
	}
}
