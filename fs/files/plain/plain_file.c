/* Open files in run/ and files/. On a single host all changes come through the kernel, so the pages that it caches stay valid. */
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>

#include "fs/files/common/attr.h"
#include "fs/files/common/daemon.h"
#include "fs/files/common/errors.h"
#include "fs/engine/files.h"
#include "fs/engine/removed.h"
#include "fs/system/restart.h"
#include "plain_shared.h"
#include "fs/system/wire.h"
#include "fs/files/common/request.h"
#include "fs/files/common/text_file.h"

struct plain_file {
	struct handle handle;
	uint64_t node;        /* its number */
	struct node *removed; /* the file, if it was opened after its removal; else NULL */
};

static struct node *node_of(const struct daemon *daemon, const struct handle *handle)
{
	const struct plain_file *file = container_of(handle, const struct plain_file, handle);

	return file->removed ? file->removed : node_find(daemon->host.engine, file->node);
}

static int state_of(const struct daemon *daemon)
{
	return journal_directory(&daemon->host.journal);
}

/* Reads contents that are on the disk. Returns the number of bytes, or -1. */
static ssize_t stored_read(
	struct daemon *daemon, const struct node *node, char *data, size_t size, uint64_t offset)
{
	if (node->kept.removed)
		return removed_read(&daemon->host, node, data, size, offset);
	return contents_read(
		&daemon->contents, state_of(daemon), node->number, node->size, data, size, offset);
}

static void plain_read(struct daemon *daemon, struct handle *handle, fuse_req_t req, size_t size,
	off_t offset, int flags)
{
	const struct node *node = node_of(daemon, handle);

	if (node && daemon->host.cluster && !node->kept.removed) {
		reply_part(req, &(struct text){node->contents, node->size}, size, offset);
		return;
	}
	char *data = malloc(size + 1);
	ssize_t len = data && node ? stored_read(daemon, node, data, size, (uint64_t)offset) : -1;

	(void)flags;
	if (len >= 0)
		fuse_reply_buf(req, data, (size_t)len);
	else
		fuse_reply_err(req, !data ? ENOMEM : !node ? ESTALE : EIO);
	free(data);
}

void plain_forget(struct daemon *daemon, struct node *node)
{
	const struct change change = {.node = node->number};
	struct event event = {.kind = EVENT_CHANGE, .record = RECORD_FORGET, .change = &change};

	event.who.owner = "";
	host_step(&daemon->host, &event);
	plain_bury(daemon, change.node, true);
}

static void plain_release(struct daemon *daemon, struct handle *handle)
{
	struct node *node = node_of(daemon, handle);

	if (node && node->kept.removed && !daemon->stopping)
		removed_close(&daemon->host, node);
	else if (node && --node->opens == 0 && node_is_nameless(node) && !daemon->stopping &&
		!daemon->host.cluster)
		plain_forget(daemon, node);
	free(container_of(handle, struct plain_file, handle));
}

static const struct handle_type plain_type = {.read = plain_read, .release = plain_release};

bool plain_is_open(const struct handle *handle)
{
	return handle->type == &plain_type;
}

struct node *plain_removed(const struct handle *handle)
{
	return plain_is_open(handle)
		? container_of(handle, const struct plain_file, handle)->removed
		: NULL;
}

/* Returns a handle for an open file, or NULL if there is no memory. `node` is NULL if the file is not known. */
static struct handle *handle_of(struct daemon *daemon, uint64_t inode, struct node *node)
{
	struct plain_file *file = malloc(sizeof(*file));

	if (!file)
		return NULL;
	handle_init(&file->handle, &plain_type);
	file->node = plain_number(inode);
	file->removed = node && node->kept.removed ? node : NULL;
	if (file->removed)
		removed_open(&daemon->host, node);
	else if (node)
		node->opens++;
	return &file->handle;
}

void plain_reply_open(
	struct daemon *daemon, fuse_req_t req, uint64_t unique, struct node *node, bool created)
{
	struct fuse_entry_param entry = {
		.ino = plain_inode(node), .attr_timeout = plain_timeout(daemon)};
	const struct carry_file filled = {
		.kind = CARRY_NODE, .inode = entry.ino, .tid = fuse_req_ctx(req)->pid};
	struct handle *handle = handle_of(daemon, entry.ino, node);

	if (!handle) {
		fuse_reply_err(req, ENOMEM);
	} else if (created) {
		plain_stat(daemon, node, &entry.attr);
		removed_note_lookup(&daemon->host, node);
		handle_reply_create(daemon, req, unique, &entry, handle, &filled);
	} else {
		handle_reply_open(daemon, req, unique, handle, &filled);
	}
}

void plain_open(struct daemon *daemon, fuse_req_t req, uint64_t unique, uint64_t inode, int flags)
{
	struct node *node = inode_known(daemon, inode);
	int err = node ? plain_may_open(daemon, req, inode, flags) : ESTALE;

	if (node && err == 0 && node->kept.removed) {
		err = removed_prepare(&daemon->host, node) ? 0 : ESTALE;
	} else if (node && err == 0 && daemon->host.cluster &&
		((flags & O_TRUNC) || (node->doomed && !node->opens))) {
		shared_open(daemon, req, inode, flags);
		return;
	}
	if (err == 0 && (flags & O_TRUNC))
		err = plain_truncate(daemon, req, node, 0);
	if (err == 0 && (node = inode_known(daemon, inode)))
		plain_reply_open(daemon, req, unique, node, false);
	else
		plain_refuse(daemon, req, err != 0 ? err : ESTALE, inode, NULL);
}

void plain_create_open(struct daemon *daemon, fuse_req_t req, uint64_t folder, const char *name,
	mode_t mode, int flags)
{
	struct change change = {.type = NODE_FILE, .mode = mode & 07777};
	struct node *node;
	int err = plain_prepare(daemon, req, folder, name, &change);

	if (err == 0 && daemon->host.cluster)
		shared_create(daemon, req, &change, flags);
	else if (err == 0 && (err = plain_change(daemon, req, RECORD_CREATE, &change, &node)) == 0)
		plain_reply_open(daemon, req, daemon->call.unique, node, true);
	else
		plain_refuse(daemon, req, err, folder, name);
}

/* A host of a cluster may not have the state yet. */
bool plain_revive(struct daemon *daemon, struct carry_file *file)
{
	struct node *node = inode_node(daemon, file->inode), *removed = NULL;
	struct handle *handle;

	if ((!node || daemon->host.cluster) &&
		!(removed = removed_revive(&daemon->host, plain_number(file->inode))) &&
		(errno == ENOMEM || errno == EMFILE))
		server_restart();
	if (!node && !removed && !daemon->host.cluster)
		return false;
	if (!(handle = handle_of(daemon, file->inode, removed ? removed : node)))
		server_restart();
	handle_revive(handle, file);
	return true;
}

void plain_recount(struct daemon *daemon)
{
	struct handle *handle;
	struct node *node;

	for (uint64_t at = 0; (handle = handle_next(daemon, &at));)
		if (plain_is_open(handle) && !plain_removed(handle) &&
			(node = node_of(daemon, handle)))
			node->opens++;
}

void plain_note(struct daemon *daemon, const struct node *node, uint64_t unique)
{
	carry_write_add(&daemon->carry,
		&(struct carry_write){.node = node->number,
			.version = node->version,
			.size = node->size,
			.mtime_ns = node->mtime_ns,
			.unique = unique});
	if (daemon->carry.head->n_writes % (CARRY_WRITES / 2) == 0)
		host_settle(&daemon->host);
}

/* Reports a change of contents to the engine, and notes it for the next server. */
static void written(struct daemon *daemon, fuse_req_t req, struct node *node, uint64_t size)
{
	const struct fuse_ctx *ctx = fuse_req_ctx(req);
	const struct change change = {.node = node->number, .size = size};
	struct event event = {.kind = EVENT_WRITE,
		.change = &change,
		.who = {.process.pid = ctx->pid, .uid = ctx->uid}};

	host_step(&daemon->host, &event);
	plain_note(daemon, node, daemon->call.unique);
}

/* Returns true if the previous server did this request but crashed before it replied. */
static bool was_written(const struct daemon *daemon)
{
	const struct carry *carry = &daemon->carry;
	const uint64_t count = carry->head->n_writes;

	return daemon->revival && count > 0 &&
		wire_order(carry->writes[(count - 1) % CARRY_WRITES].unique) ==
		wire_order(daemon->call.unique);
}

/* Writes to a removed file that is open, or sets its size to `offset` if `data` is NULL. Returns 0 or an errno. */
static int removed_edit(struct daemon *daemon, fuse_req_t req, struct node *node, const char *data,
	size_t len, uint64_t offset)
{
	const uint64_t request = wire_order(daemon->call.unique), before = node->kept.request;
	const uint32_t mode = node->mode;
	int err;

	if (data && daemon->revival && request == before) /* the previous server did it */
		return 0;
	node->kept.request = request;
	if (fuse_req_ctx(req)->uid != 0)
		node->mode = node_tame_mode(node);
	if ((err = removed_write(&daemon->host, node, data, len, offset)) != 0) {
		node->kept.request = before;
		node->mode = mode;
	}
	if (mode != node->mode)
		fuse_lowlevel_notify_inval_inode(daemon->session, plain_inode(node), -1, 0);
	return err;
}

/* Sets the size of a removed file, which may be dropped afterwards. Returns 0 or an errno. */
static int removed_truncate(struct daemon *daemon, fuse_req_t req, struct node *node, uint64_t size)
{
	int err;

	if (!removed_prepare(&daemon->host, node))
		return ESTALE;
	removed_open(&daemon->host, node);
	err = removed_edit(daemon, req, node, NULL, 0, size);
	removed_close(&daemon->host, node);
	return err;
}

int plain_truncate(struct daemon *daemon, fuse_req_t req, struct node *node, uint64_t size)
{
	int err = errno_of(change_may_write(daemon->host.engine, node->number, size));

	if (node->kept.removed)
		return removed_truncate(daemon, req, node, size);
	if (was_written(daemon))
		return 0;
	if (err == 0)
		err = plain_tame(daemon, req, node);
	if (err == 0)
		err = contents_resize(
			&daemon->contents, state_of(daemon), node->number, node->size, size);
	if (err == 0)
		written(daemon, req, node, size);
	return err;
}

void plain_write(struct daemon *daemon, fuse_req_t req, struct handle *handle, const char *data,
	size_t size, off_t offset, const struct fuse_file_info *fi)
{
	struct node *node = node_of(daemon, handle);
	const bool appends = node && (fi->flags & O_APPEND) && !fi->writepage;
	const uint64_t from = appends ? node->size : (uint64_t)offset, end = from + size;
	int err = node ? 0 : ESTALE;

	if (node && daemon->host.cluster && !node->kept.removed) {
		shared_edit(daemon, req, plain_inode(node), fi->writepage ? NULL : handle,
			&(struct proposal){.edit = appends ? EDIT_APPEND : EDIT_WRITE,
				.offset = from,
				.data = {data, size}});
		return;
	}
	if (node && node->kept.removed) {
		err = removed_edit(daemon, req, node, data, size, from);
	} else if (err == 0 && !was_written(daemon)) {
		const uint64_t len = end > node->size ? end : node->size;
		const uint32_t mode = node->mode;

		err = errno_of(change_may_write(daemon->host.engine, node->number, len));
		if (err == 0 && (err = plain_tame(daemon, req, node)) == 0 && mode != node->mode)
			fuse_lowlevel_notify_inval_inode(
				daemon->session, plain_inode(node), -1, 0); /* only the mode */
		if (err == 0)
			err = files_store(&daemon->host, node, data, size, from);
		if (err == 0)
			written(daemon, req, node, len);
	}
	if (err != 0)
		plain_refuse(daemon, req, err, node ? plain_inode(node) : 0, NULL);
	else
		fuse_reply_write(req, size);
}

void plain_readlink(struct daemon *daemon, fuse_req_t req, uint64_t inode)
{
	const struct node *node = inode_known(daemon, inode);
	char target[PATH_MAX];

	if (!node)
		fuse_reply_err(req, ESTALE);
	else if (daemon->host.cluster)
		fuse_reply_buf(req, node->contents, node->size);
	else if (contents_target(&daemon->contents, state_of(daemon), node->number, target))
		fuse_reply_readlink(req, target);
	else
		fuse_reply_err(req, EIO);
}

/* Syncs the contents of a file, then the log, which has its name. In a cluster, etcd has synced each change. */
void plain_fsync(struct daemon *daemon, fuse_req_t req, uint64_t inode)
{
	const struct node *node = inode_node(daemon, inode);
	int err = 0;

	if (node && node->type == NODE_FILE && !daemon->host.cluster)
		err = contents_sync(&daemon->contents, state_of(daemon), node->number);
	if (err == 0 && !daemon->host.cluster)
		err = journal_sync(&daemon->host.journal);
	fuse_reply_err(req, err);
}
