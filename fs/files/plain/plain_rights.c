/* Checks permissions on the files in run/ and files/, by the usual Unix rules. The kernel could do that (the mount
 * option default_permissions), but then each open of a lock would cost three more requests. */
#include <errno.h>
#include <fcntl.h>
#include <sys/stat.h>

#include "core/state/declared.h"
#include "fs/files/common/daemon.h"
#include "fs/files/common/request.h"
#include "plain.h"

#define FOR_EXEC 0x20u /* a flag of open(2) that the kernel sets for execve(2) */

/* Returns true if the calling process may do all that root may with this file. */
static bool is_root_of(const struct daemon *daemon, fuse_req_t req, const struct node *node)
{
	return fuse_req_ctx(req)->uid == 0 ||
		(node_is_declared(node) && request_privileged(daemon, req));
}

int plain_may(const struct daemon *daemon, fuse_req_t req, uint64_t inode, unsigned rights)
{
	const struct node *node = inode_known(daemon, inode);
	const uid_t uid = fuse_req_ctx(req)->uid;

	if (!node)
		return 0;
	/* Root may do everything, except execute a file that nobody may execute. */
	if (is_root_of(daemon, req, node))
		return (rights & MAY_SEARCH) && node->type == NODE_FILE && !(node->mode & 0111)
			? EACCES
			: 0;
	/* Only its owner may write to a declaration, because its write bits say who may take the lock. */
	if (node_is_declared(node) && (rights & MAY_WRITE))
		return uid == node->uid ? 0 : EACCES;
	const unsigned group = node->mode >> 3 & rights, others = node->mode & rights;
	unsigned has = others;

	if (uid == node->uid)
		has = node->mode >> 6 & rights;
	else if (group != others && request_in_group(req, node->gid))
		has = group;
	return has == rights ? 0 : EACCES;
}

int plain_may_open(const struct daemon *daemon, fuse_req_t req, uint64_t inode, int flags)
{
	static const unsigned rights[] = {
		[O_RDONLY] = MAY_READ, [O_WRONLY] = MAY_WRITE, [O_RDWR] = MAY_READ | MAY_WRITE};
	const unsigned asked = (unsigned)flags & O_ACCMODE;

	if ((unsigned)flags & FOR_EXEC)
		return plain_may(daemon, req, inode, MAY_SEARCH);
	return plain_may(daemon, req, inode,
		rights[asked == O_ACCMODE ? O_RDWR : asked] | (flags & O_TRUNC ? MAY_WRITE : 0));
}

/* Returns true if the user owns the file and may set these attributes, by the rules of chown(2). */
static bool owner_may(fuse_req_t req, const struct node *node, const struct stat *attr, int to_set)
{
	if (fuse_req_ctx(req)->uid != node->uid)
		return false;
	if ((to_set & FUSE_SET_ATTR_UID) && attr->st_uid != node->uid)
		return false;
	return !(to_set & FUSE_SET_ATTR_GID) || attr->st_gid == node->gid ||
		request_in_group(req, attr->st_gid);
}

int plain_may_set(const struct daemon *daemon, fuse_req_t req, uint64_t inode, struct stat *attr,
	int to_set, bool opened)
{
	const int owners = FUSE_SET_ATTR_MODE | FUSE_SET_ATTR_UID | FUSE_SET_ATTR_GID;
	const int now = FUSE_SET_ATTR_ATIME_NOW | FUSE_SET_ATTR_MTIME_NOW;
	const int times = FUSE_SET_ATTR_ATIME | FUSE_SET_ATTR_MTIME;
	const struct node *node = inode_known(daemon, inode);
	const bool touches = (to_set & times) && (to_set & now) == now;

	if (!node || is_root_of(daemon, req, node))
		return 0;
	if ((to_set & owners) || ((to_set & times) && !touches && !(to_set & FUSE_SET_ATTR_SIZE))) {
		if (!owner_may(req, node, attr, to_set))
			return EPERM;
		if ((to_set & FUSE_SET_ATTR_MODE) &&
			!request_in_group(
				req, to_set & FUSE_SET_ATTR_GID ? attr->st_gid : node->gid))
			attr->st_mode &= ~(mode_t)S_ISGID;
	}
	if ((to_set & FUSE_SET_ATTR_SIZE) ? !opened
					  : touches && fuse_req_ctx(req)->uid != node->uid)
		return plain_may(daemon, req, inode, MAY_WRITE);
	return 0;
}
