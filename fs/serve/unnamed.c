/* See unnamed.h. */
#include "unnamed.h"

#include <errno.h>

#include "deferred.h"
#include "fs/files/common/daemon.h"
#include "fs/files/plain/plain.h"
#include "fs/system/fuse/fuse.h"
#include "fs/system/users.h"
#include "settle.h"

/* The size of the longest request that is put aside, except for writes to files. It fits a symlink(2) with a target of
 * 4095 bytes. */
#define ROOM 8192
#define BATCH 32 /* requests that are handled between two appends to the log */

/* Handles an interrupt of the deferred request `unique`, and returns false if there is no such request. A request that
 * may go on to wait for a lock fails with EINTR now, because the interrupt will not come again. Any other keeps waiting
 * for the user's name, a few seconds at most, because programs do not expect EINTR from an ordinary file. */
static bool unnamed_interrupt(struct daemon *daemon, uint64_t unique)
{
	struct deferred *deferred = deferred_find(&daemon->unnamed, unique);

	if (!deferred)
		return false;
	if (deferred->wire.kind == WIRE_LOCK ||
		(deferred->wire.kind == WIRE_OPEN && !inode_is_node(deferred->wire.inode)))
		deferred_answer(daemon, deferred, EINTR);
	return true;
}

/* Returns true if a request has to wait for the user's name. On a single host, a write in run/ or files/ does not,
 * because only the uid is logged for it. */
static bool is_waiting(const struct daemon *daemon, const struct wire *wire)
{
	return wire->named &&
		!(wire->kind == WIRE_WRITE && inode_is_node(wire->inode) &&
			!daemon->host.backend->logs_writes);
}

bool unnamed_keep(struct daemon *daemon, const struct wire *wire, const void *data, size_t len)
{
	int err;

	if (wire->interrupted)
		return unnamed_interrupt(daemon, wire->interrupted);
	if (!is_waiting(daemon, wire) || daemon->stopping || (err = user_ask(wire->uid)) == 0)
		return false;
	if (err == EINPROGRESS && len > ROOM &&
		!(wire->kind == WIRE_WRITE && inode_is_node(wire->inode)))
		err = EINVAL;
	if (err == EINPROGRESS)
		deferred_add(daemon, &daemon->unnamed, wire, data, len);
	else
		wire_answer(fuse_session_fd(daemon->session), wire->unique, err);
	return true;
}

void unnamed_handle(struct daemon *daemon)
{
	unsigned count = 0;

	list_each(item, following, &daemon->unnamed) {
		struct deferred *deferred = container_of(item, struct deferred, link);

		if (user_ask(deferred->wire.uid) != 0)
			continue;
		deferred_handle(daemon, deferred);
		if (++count % BATCH == 0)
			requests_settle(daemon);
	}
	requests_settle(daemon);
}
