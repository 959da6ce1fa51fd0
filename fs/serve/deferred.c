/* See deferred.h. */
#include "deferred.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "core/base/timer.h"
#include "fs/files/common/daemon.h"
#include "fs/files/common/request.h"
#include "fs/system/fuse/fuse.h"
#include "session.h"

void deferred_add(struct daemon *daemon, struct list *list, const struct wire *wire,
	const void *data, size_t len)
{
	struct deferred *deferred = malloc(sizeof(*deferred) + len);

	if (!deferred) {
		wire_answer(fuse_session_fd(daemon->session), wire->unique, ENOMEM);
		return;
	}
	*deferred = (struct deferred){
		.wire = *wire, .due_ns = NEVER, .copy = request_keep(daemon), .len = len};
	memcpy(deferred->data, data, len);
	list_add_before(list, &deferred->link);
}

struct deferred *deferred_find(const struct list *list, uint64_t unique)
{
	list_each(item, following, list) {
		struct deferred *deferred = container_of(item, struct deferred, link);

		if (wire_order(deferred->wire.unique) == wire_order(unique))
			return deferred;
	}
	return NULL;
}

static void deferred_remove(struct daemon *daemon, struct deferred *deferred)
{
	spool_drop(&daemon->carry.spool, deferred->copy);
	list_remove(&deferred->link);
	free(deferred);
}

void deferred_handle(struct daemon *daemon, struct deferred *deferred)
{
	daemon->call.copy = deferred->copy;
	session_handle(daemon, deferred->data, deferred->len);
	deferred_remove(daemon, deferred);
}

void deferred_answer(struct daemon *daemon, struct deferred *deferred, int error)
{
	wire_answer(fuse_session_fd(daemon->session), deferred->wire.unique, error);
	deferred_remove(daemon, deferred);
}

void deferred_refuse(struct daemon *daemon, struct list *list, int error)
{
	list_each(item, following, list)
		deferred_answer(daemon, container_of(item, struct deferred, link), error);
}
