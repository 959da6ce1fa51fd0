/* See lease_ioctl.h. Renewals and releases go to the engine, like those of touch(1) and rm(1). So the answer is right even if
 * this host lags behind its cluster, or if the previous server had already logged the request. */
#include "lease_ioctl.h"

#include <errno.h>
#include <string.h>
#include <sys/param.h>

#include "core/base/ioctls.h"
#include "core/state/named.h"
#include "fs/files/common/daemon.h"
#include "fs/files/common/errors.h"
#include "fs/files/common/label.h"
#include "fs/files/common/refusal.h"
#include "fs/files/common/request.h"
#include "fs/files/common/scripts.h"
#include "fs/system/proc/proc.h"
#include "fs/system/proc/process.h"

#define FILES_MAX 64 /* descriptors on the mount that a sender is searched for */

uint64_t lease_sole(const struct engine *engine, const char *name)
{
	const uint64_t id = named_is_pool(engine, name) ? 0 : engine_lease(engine, name);
	struct record lease;

	return engine_hold(engine, id, &lease) && lease.mode == MODE_EXCLUSIVE && lease.slots <= 1
		? id
		: 0;
}

/* Returns true if the sender is seen to have a descriptor of a file in locks/ with this name. */
static bool sender_has_open(const struct daemon *daemon, fuse_req_t req, const char *name)
{
	uint64_t inodes[FILES_MAX];
	struct process_id sender;
	struct spec spec;

	if (process_family(fuse_req_ctx(req)->pid, &sender, 1) != 1)
		return false;
	const int count = proc_descriptors(sender, daemon->orphans.device, inodes, FILES_MAX);

	for (int i = 0; i < count; i++) {
		const struct inode *inode = inode_find(&daemon->inodes, inodes[i]);

		if (inode && inode->dir == INODE_LOCKS &&
			daemon_spec(daemon, INODE_LOCKS, inode->text, &spec) == OK &&
			names_have(spec.names, name))
			return true;
	}
	return false;
}

bool lease_follows_loss(const struct daemon *daemon, fuse_req_t req, const char *names)
{
	char name[NAME_MAX_LEN + 1];

	while (names_next(&names, name))
		if (lease_sole(daemon->host.engine, name) && sender_has_open(daemon, req, name))
			return true;
	return false;
}

/* Returns the claim of the caller's lease, or 0 if this host knows none. */
static uint64_t own_lease(const struct daemon *daemon, fuse_req_t req, const struct spec *spec)
{
	const uint32_t uid = fuse_req_ctx(req)->uid;

	return engine_own_lease(
		daemon->host.engine, spec->names, uid, lease_label(daemon, spec, uid));
}

static void own_lease_show(const struct daemon *daemon, fuse_req_t req, const struct spec *spec)
{
	const struct view view = daemon_view(daemon);
	const uint64_t id = own_lease(daemon, req, spec);
	struct lease_ioctl reply = {.verb = LEASE_SHOW};
	struct text line = {0};

	if (!id || !view_hold(&view, id, &line)) {
		fuse_reply_err(req, ENOENT);
	} else if (line.failed) {
		fuse_reply_err(req, ENOMEM);
	} else {
		memcpy(reply.text, line.data, MIN(line.len, sizeof(reply.text) - 1));
		fuse_reply_ioctl(req, 0, &reply, sizeof(reply));
	}
	text_finish(&line);
}

/* Renews, confirms or releases the caller's lease, as call->verb says. A server that is still loading the cluster's
 * state knows no claims, so it handles LEASE_RENEW_KNOWN as a renewal by owner label. That happens only with a
 * request left by the previous server. */
static void own_lease_change(struct daemon *daemon, fuse_req_t req, const struct lease_ioctl *call,
	const struct spec *spec)
{
	struct event event = {.name = call->text, .spec = spec, .ttl_ms = spec->ttl_ms};
	struct asked asked = {.deed = DEED_OPEN, .dir = INODE_LEASES, .name = call->text};

	if (call->verb == LEASE_RENEW_KNOWN && !*spec->owner &&
		lease_follows_loss(daemon, req, spec->names)) {
		refuse(req, ESTALE, &asked);
		return;
	}
	if (call->verb == LEASE_RELEASE) {
		event.kind = EVENT_LEASE_REMOVE;
		event.outcome = spec->outcome;
		asked.deed = DEED_REMOVE;
	} else if (call->verb == LEASE_CONFIRM) {
		event.kind = EVENT_LEASE_OPEN;
	} else if (call->verb == LEASE_RENEW_KNOWN && !host_standing(&daemon->host).loading) {
		event.kind = EVENT_RENEW;
		event.id = own_lease(daemon, req, spec);
	} else {
		event.kind = EVENT_LEASE_RENEW;
	}
	request_command(daemon, req, &event, &asked);
}

static enum err call_parse(const struct lease_ioctl *call, struct spec *spec)
{
	const enum err err = lease_parse(call->text, strnlen(call->text, sizeof(call->text)), spec);

	if (err != OK)
		return err;
	if (call->verb > LEASE_IS_ONLY ||
		(spec->outcome != OUTCOME_NONE && call->verb != LEASE_RELEASE))
		return ERR_INVALID;
	return OK;
}

void lease_ioctl_answer(
	struct daemon *daemon, const struct handle *renew, fuse_req_t req, const void *data)
{
	struct lease_ioctl call;
	struct spec spec;

	memcpy(&call, data, sizeof(call));
	const enum err err = call_parse(&call, &spec);

	if (err != OK)
		fuse_reply_err(req, errno_of(err));
	else if (call.verb == LEASE_SHOW)
		own_lease_show(daemon, req, &spec);
	else if (call.verb == LEASE_IS_ONLY && script_has_only(daemon, req, &spec))
		fuse_reply_ioctl(req, 0, NULL, 0);
	else if (call.verb == LEASE_IS_ONLY)
		fuse_reply_err(req, ENOENT);
	else if (renew->file->writable)
		own_lease_change(daemon, req, &call, &spec);
	else /* as the kernel answers for leases/ on a read-only mount */
		fuse_reply_err(req, engine_lease(daemon->host.engine, spec.names) ? EROFS : ENOENT);
}
