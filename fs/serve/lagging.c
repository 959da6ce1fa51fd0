/* See lagging.h. */
#include "lagging.h"

#include <errno.h>
#include <linux/fuse.h>
#include <stdlib.h>
#include <string.h>

#include "fs/files/common/daemon.h"
#include "fs/files/common/request.h"
#include "fs/system/fuse/wire.h"
#include "names.h"
#include "session.h"

struct lagging {
	struct request request;
	struct list link; /* in daemon::caught_up, once the wait is over */
	uint32_t copy;    /* identifies the request's copy in the spool */
	bool strict;      /* the request waits for all hosts' commits, see needs_log() */
	bool behind;      /* the host could not catch up; becomes call::behind */
	size_t len;
	_Alignas(uint64_t) char data[];
};

/* Returns true if a request reads a folder from its start, which lists the present names. */
static bool begins_listing(const void *data)
{
	const struct fuse_in_header *header = data;

	return header->opcode == FUSE_READDIR &&
		((const struct fuse_read_in *)(header + 1))->offset == 0;
}

/* Returns true if the reply depends on holds, leases, freezes or jobs. The request then proposes no change to the
 * cluster itself, so lagging_keep() can propose an event under the request's id. */
static bool shows_state(const struct daemon *daemon, const struct wire *wire, const void *data)
{
	const bool listed = inode_lists_state(wire->inode);
	const struct inode *inode;

	if (begins_listing(data))
		return listed || wire->inode == INODE_LOCKS || wire->inode == INODE_STATUS;
	switch (wire->looks) {
	case WIRE_AT_NAME: return listed;
	case WIRE_AT_FILE:
		inode = inode_find(&daemon->inodes, wire->inode);
		return inode ? inode->dir == INODE_ROOT || inode->dir == INODE_STATUS
			     : wire->inode == INODE_AUDIT || wire->inode == INODE_AUDIT_JSONL;
	default: return false;
	}
}

/* Returns true if a request must not be answered before this host has caught up with all others. */
static bool needs_log(const struct daemon *daemon, const struct wire *wire, const void *data)
{
	const struct fuse_in_header *header = data;
	const char *name = (const char *)(header + 1);
	struct spec spec;

	if (header->opcode == FUSE_FSYNC || header->opcode == FUSE_FSYNCDIR)
		return true;
	if (wire->looks == WIRE_AT_LOCKS)
		return host_standing(&daemon->host).serving;
	if (!inode_lists_state(wire->inode))
		return false;
	if (wire->looks != WIRE_AT_NAME)
		return begins_listing(data);
	return name_accept(daemon, wire->inode, &name, &spec) == OK &&
		!name_exists(daemon, wire->inode, name);
}

static void lagging_done(struct daemon *daemon, struct request *request, enum err err)
{
	struct lagging *lagging = container_of(request, struct lagging, request);

	lagging->behind = lagging->strict && err != OK;
	list_add_before(&daemon->caught_up, &lagging->link);
}

static const struct request_type lagging_type = {.done = lagging_done};

bool lagging_closes(const struct daemon *daemon)
{
	return daemon->closing > 0 || host_standing(&daemon->host).lags;
}

bool lagging_keep(struct daemon *daemon, const struct wire *wire, const void *data, size_t len)
{
	struct lagging *lagging;

	if (!daemon->host.backend->commits_later || daemon->call.caught_up)
		return false;
	const bool closes = lagging_closes(daemon), strict = needs_log(daemon, wire, data);

	if (!strict &&
		!(closes && shows_state(daemon, wire, data) &&
			host_standing(&daemon->host).serving))
		return false;
	if (!(lagging = malloc(sizeof(*lagging) + len))) {
		if (strict)
			wire_answer(fuse_session_fd(daemon->session), wire->unique, ENOMEM);
		return strict;
	}
	lagging->strict = strict;
	lagging->copy = request_keep(daemon);
	lagging->len = len;
	memcpy(lagging->data, data, len);
	request_init(&lagging->request, NULL, &lagging_type);
	host_step(&daemon->host,
		&(struct event){.kind = strict ? EVENT_CATCH_UP : EVENT_TICK,
			.commits = closes,
			.request = &lagging->request});
	return true;
}

void lagging_handle(struct daemon *daemon)
{
	list_each(item, following, &daemon->caught_up) {
		struct lagging *lagging = container_of(item, struct lagging, link);

		daemon->call.caught_up = true;
		daemon->call.behind = lagging->behind;
		daemon->call.copy = lagging->copy;
		session_handle(daemon, lagging->data, lagging->len);
		daemon->call.caught_up = daemon->call.behind = false;
		spool_drop(&daemon->carry.spool, lagging->copy);
		list_remove(&lagging->link);
		free(lagging);
	}
}
