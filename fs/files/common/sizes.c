/* See sizes.h. */
#include "sizes.h"

#include "daemon.h"
#include "fs/system/fuse/wire.h"
#include "handle.h"

/* Returns the inode of an open generated file, or NULL. */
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

/* The kernel sends a lock owner (FUSE_READ_LOCKOWNER) only for read(2), and not for a read that fills the page
 * cache. */
bool size_allows(
	const struct daemon *daemon, const struct handle *handle, const struct fuse_file_info *fi)
{
	const struct inode *inode = inode_opened(daemon, handle);

	return fi->lock_owner != 0 || (inode && inode->sized == handle);
}
