/* See loading.h. */
#include "loading.h"

#include <errno.h>
#include <linux/fuse.h>
#include <sys/param.h>

#include "core/base/timer.h"
#include "deferred.h"
#include "fs/files/common/daemon.h"
#include "fs/files/plain/plain.h"
#include "fs/system/fuse.h"
#include "names.h"

/* Returns true if a request would be answered from a state that this server has not read yet. */
static bool is_blind(const struct daemon *daemon, const struct wire *wire, const void *data)
{
	const char *name = (const char *)data + sizeof(struct fuse_in_header);
	const uint64_t inode = wire->inode;

	if (wire->kind != WIRE_OTHER && wire->kind != WIRE_OPEN && wire->kind != WIRE_WRITE)
		return false;
	if (!inode_is_node(inode) && inode != INODE_LEASES && inode != INODE_FREEZES &&
		inode != INODE_STATUS && (inode != INODE_LOCKS || wire->looks != WIRE_AT_FOLDER))
		return false;
	if (!host_standing(&daemon->host).loading)
		return false;
	/* A lease that may wait has a file in any state. */
	return inode != INODE_LEASES || wire->looks != WIRE_AT_NAME ||
		!name_exists(daemon, inode, name);
}

/* Programs do not expect EINTR from an ordinary file, and would repeat a change that the previous server has committed. So
 * the request waits as long as any change does, and then fails with EIO. Returns false if no request of this number is kept. */
static bool loading_interrupt(struct daemon *daemon, uint64_t unique)
{
	struct deferred *deferred = deferred_find(&daemon->loading, unique);

	if (!deferred)
		return false;
	if (deferred->due_ns == NEVER) {
		deferred->due_ns = deadline_after(clock_mono(), CLUSTER_PATIENCE_MS);
		daemon->loading_ns = MIN(daemon->loading_ns, deferred->due_ns);
	}
	return true;
}

bool loading_keep(struct daemon *daemon, const struct wire *wire, const void *data, size_t len)
{
	if (wire->interrupted)
		return loading_interrupt(daemon, wire->interrupted);
	if (!is_blind(daemon, wire, data))
		return false;
	if (inode_is_node(wire->inode) && host_standing(&daemon->host).reloading)
		deferred_add(daemon, &daemon->loading, wire, data, len);
	else
		wire_answer(fuse_session_fd(daemon->session), wire->unique, EIO);
	return true;
}

/* Fails the interrupted requests whose time is over. */
static void loading_expire(struct daemon *daemon, uint64_t now_ns)
{
	daemon->loading_ns = NEVER;
	list_each(item, following, &daemon->loading) {
		struct deferred *deferred = container_of(item, struct deferred, link);

		if (deferred->due_ns <= now_ns)
			deferred_answer(daemon, deferred, EIO);
		else
			daemon->loading_ns = MIN(daemon->loading_ns, deferred->due_ns);
	}
}

void loading_handle(struct daemon *daemon)
{
	if (list_empty(&daemon->loading))
		return;
	const struct standing standing = host_standing(&daemon->host);

	if (!standing.loading) {
		list_each(item, following, &daemon->loading)
			deferred_handle(daemon, container_of(item, struct deferred, link));
	} else if (!standing.reloading) {
		deferred_refuse(daemon, &daemon->loading, EIO);
	}
	if (list_empty(&daemon->loading) || daemon->loading_ns <= clock_mono())
		loading_expire(daemon, clock_mono());
}
