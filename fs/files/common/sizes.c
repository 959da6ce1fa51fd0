/* See sizes.h. */
#include "sizes.h"

#include "daemon.h"
#include "fs/system/fuse/wire.h"
#include "handle.h"

/* The inode of a text that is open, or NULL: status.json and metrics have none when the kernel still knows them from
 * an earlier version of the server. */
static struct inode *inode_opened(const struct daemon *daemon, const struct handle *handle)
{
	return handle->file ? inode_find(&daemon->inodes, handle->file->inode) : NULL;
}

void size_opened(struct daemon *daemon, const struct handle *handle, uint64_t len)
{
	struct inode *inode = inode_opened(daemon, handle);

	if (!inode || inode->opens++ > 0)
		return;
	inode->sized = handle;
	inode->size = len;
	wire_size(fuse_session_fd(daemon->session), inode->number, len);
}

void size_revived(struct daemon *daemon, const struct handle *handle, uint64_t len)
{
	struct inode *inode = inode_opened(daemon, handle);

	if (!inode)
		return;
	inode->opens++;
	inode->size = len;
}

void size_closed(struct daemon *daemon, const struct handle *handle)
{
	struct inode *inode = inode_opened(daemon, handle);

	if (!inode || inode->opens == 0)
		return;
	inode->opens--;
	if (inode->sized == handle)
		inode->sized = NULL;
}

/* Only read(2) says whose files the reader uses (FUSE_READ_LOCKOWNER). */
bool size_allows(
	const struct daemon *daemon, const struct handle *handle, const struct fuse_file_info *fi)
{
	const struct inode *inode = inode_opened(daemon, handle);

	return fi->lock_owner != 0 || (inode && inode->sized == handle);
}
