/* See unnamed.h. */
#include "unnamed.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "fs/files/common/daemon.h"
#include "fs/files/common/request.h"
#include "fs/files/plain/plain.h"
#include "fs/system/fuse.h"
#include "fs/system/users.h"
#include "fs/system/wire.h"
#include "session.h"
#include "settle.h"

#define ROOM                                                                                       \
	8192 /* the longest request kept, but for writes to files: symlink(2) with a target of 4095 */
#define BATCH 32 /* requests between two appends */

struct unnamed {
	struct list link; /* daemon::unnamed */
	uint32_t uid;
	uint32_t copy; /* in the spool */
	uint64_t unique;
	size_t len;
	_Alignas(uint64_t) char data[];
};

/* Returns 0, or the errno that the request is answered with. */
static int unnamed_add(struct daemon *daemon, const struct wire *wire, const void *data, size_t len)
{
	struct unnamed *unnamed;

	if (len > ROOM && !(wire->kind == WIRE_WRITE && inode_is_node(wire->inode)))
		return EINVAL;
	if (!(unnamed = malloc(sizeof(*unnamed) + len)))
		return ENOMEM;
	*unnamed = (struct unnamed){.uid = wire->uid, .unique = wire->unique, .len = len};
	memcpy(unnamed->data, data, len);
	unnamed->copy = request_keep(daemon);
	list_add_before(&daemon->unnamed, &unnamed->link);
	return 0;
}

static void unnamed_remove(struct daemon *daemon, struct unnamed *unnamed)
{
	spool_drop(&daemon->carry.spool, unnamed->copy);
	list_remove(&unnamed->link);
	free(unnamed);
}

static void unnamed_answer(struct daemon *daemon, struct unnamed *unnamed, int error)
{
	wire_answer(fuse_session_fd(daemon->session), unnamed->unique, error);
	unnamed_remove(daemon, unnamed);
}

/* Answers the request of this number with EINTR: a process that is killed waits for the answer. Returns false if no such
 * request is kept. */
static bool unnamed_interrupt(struct daemon *daemon, uint64_t unique)
{
	list_each(item, following, &daemon->unnamed)
	{
		struct unnamed *unnamed = container_of(item, struct unnamed, link);

		if (wire_order(unnamed->unique) == wire_order(unique)) {
			unnamed_answer(daemon, unnamed, EINTR);
			return true;
		}
	}
	return false;
}

/* Returns true if a request has to wait for the user's name. Writes in run/ and files/ do not: the log has only the
 * user's number for them, unless each write is an event. */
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
	if (err == EINPROGRESS)
		err = unnamed_add(daemon, wire, data, len);
	if (err)
		wire_answer(fuse_session_fd(daemon->session), wire->unique, err);
	return true;
}

void unnamed_handle(struct daemon *daemon)
{
	unsigned count = 0;

	list_each(item, following, &daemon->unnamed)
	{
		struct unnamed *unnamed = container_of(item, struct unnamed, link);

		if (user_ask(unnamed->uid) != 0)
			continue;
		daemon->call.copy = unnamed->copy;
		session_handle(daemon, unnamed->data, unnamed->len);
		unnamed_remove(daemon, unnamed);
		if (++count % BATCH == 0)
			requests_settle(daemon);
	}
	requests_settle(daemon);
}

void unnamed_refuse(struct daemon *daemon)
{
	while (!list_empty(&daemon->unnamed))
		unnamed_answer(daemon, container_of(daemon->unnamed.next, struct unnamed, link),
			ESHUTDOWN);
}
