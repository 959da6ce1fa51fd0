/* Handles the open files in run/ and files/. On a single host all changes come through the kernel, so its page cache
 * stays valid. */
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>

#include "fs/files/common/daemon.h"
#include "fs/system/restart.h"
#include "plain_request.h"

struct plain_file {
	struct handle handle;
	uint64_t node;        /* the file's node::number */
	struct node *removed; /* the file, if it was opened after its removal; else NULL */
};

static struct node *node_of(const struct daemon *daemon, const struct handle *handle)
{
	const struct plain_file *file = container_of(handle, const struct plain_file, handle);

	return file->removed ? file->removed : node_find(daemon->host.engine, file->node);
}

static void plain_read(struct daemon *daemon, struct handle *handle, fuse_req_t req, size_t size,
	off_t offset, int flags)
{
	const struct node *node = node_of(daemon, handle);
	char *data = malloc(size + 1);
	ssize_t len = data && node
		? plain_files(daemon, node)->read(&daemon->host, node, data, size, (uint64_t)offset)
		: -1;

	(void)flags;
	if (len >= 0)
		fuse_reply_buf(req, data, (size_t)len);
	else
		fuse_reply_err(req, !data ? ENOMEM : !node ? ESTALE : EIO);
	free(data);
}

static void plain_release(struct daemon *daemon, struct handle *handle)
{
	const struct file_backend *files = host_files(&daemon->host);
	struct node *node = node_of(daemon, handle);

	if (node && node->kept.removed && !daemon->stopping)
		removed_close(&daemon->host, node);
	else if (node && --node->opens == 0 && node_is_nameless(node) && !daemon->stopping &&
		files->drop)
		files->drop(&daemon->host, node->number, true);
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
	if (node && node->kept.shown != node->version)
		daemon->refresh.searched = false;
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

	if (node && err == 0 && node->kept.removed && !removed_prepare(&daemon->host, node))
		err = ESTALE;
	if (!node || err != 0)
		plain_refuse(daemon, req, err, inode, NULL);
	else if ((flags & O_TRUNC) || (node->delete_pending && !node->opens && !node->kept.removed))
		plain_edit(daemon, req,
			&(struct plain_request){
				.reply = REPLY_OPEN, .unique = unique, .flags = flags},
			node, NULL,
			&(struct proposal){.edit = flags & O_TRUNC ? EDIT_TRUNCATE : EDIT_OPEN});
	else
		plain_reply_open(daemon, req, unique, node, false);
}

/* Returns true if vim is creating its test file "4913" in declared/. If that succeeded, vim would save by first moving
 * the old declaration away. Anybody could take the lock meanwhile, and its watch would start over. If it fails, vim
 * writes in place. */
static bool is_vims_test(const struct change *change, int flags)
{
	return change->at.folder == NODE_DECLARED && strcmp(change->at.name, "4913") == 0 &&
		(flags & O_EXCL) && (flags & O_NOFOLLOW);
}

void plain_create_open(struct daemon *daemon, fuse_req_t req, uint64_t folder, const char *name,
	mode_t mode, int flags)
{
	struct change change = {.type = NODE_FILE, .mode = mode & 07777};
	struct plain_request request = {
		.reply = REPLY_CREATE, .unique = daemon->call.unique, .flags = flags};
	const int err = plain_prepare(daemon, req, folder, name, &change);

	if (err == 0 && is_vims_test(&change, flags))
		fuse_reply_err(req, EPERM);
	else if (err == 0)
		plain_change(daemon, req, &request, &change,
			&(struct proposal){.event.record = RECORD_CREATE});
	else
		plain_refuse(daemon, req, err, folder, name);
}

bool plain_revive(struct daemon *daemon, struct carry_file *file)
{
	const bool lags = host_files(&daemon->host)->lags;
	struct node *node = inode_node(daemon, file->inode), *removed = NULL;
	struct handle *handle;

	if ((!node || lags) &&
		!(removed = removed_revive(&daemon->host, plain_number(file->inode))) &&
		(errno == ENOMEM || errno == EMFILE))
		server_restart();
	if (!node && !removed && !lags)
		return false;
	if (!(handle = handle_of(daemon, file->inode, removed ? removed : node)))
		server_restart();
	handle_revive(handle, file);
	daemon->oldest.fcntl |= file->locked != 0;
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

void plain_write(struct daemon *daemon, fuse_req_t req, struct handle *handle, const char *data,
	size_t size, off_t offset, const struct fuse_file_info *fi)
{
	const struct node *node = node_of(daemon, handle);
	const bool appends = (fi->flags & O_APPEND) && !fi->writepage;

	if (!node)
		fuse_reply_err(req, ESTALE);
	else
		plain_edit(daemon, req, &(struct plain_request){.reply = REPLY_WRITE}, node,
			fi->writepage ? NULL : handle,
			&(struct proposal){.edit = appends ? EDIT_APPEND : EDIT_WRITE,
				.offset = (uint64_t)offset,
				.data = {data, size}});
}

void plain_fsync(struct daemon *daemon, fuse_req_t req, uint64_t inode)
{
	const struct file_backend *files = host_files(&daemon->host);

	fuse_reply_err(
		req, files->sync ? files->sync(&daemon->host, inode_node(daemon, inode)) : 0);
}
