/* See file_ops.h. */
#include "file_ops.h"

#include <errno.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/statvfs.h>

#include "fs/files/common/daemon.h"
#include "fs/files/locks/hold_file.h"
#include "fs/files/plain/file_lock.h"
#include "fs/files/plain/plain.h"
#include "fs/files/common/refusal.h"

void change_refuse(fuse_req_t req, fuse_ino_t parent, const char *name)
{
	refuse(req, EPERM,
		&(struct asked){.deed = DEED_CHANGE, .dir = (uint32_t)parent, .name = name});
}

void op_mknod(fuse_req_t req, fuse_ino_t parent, const char *name, mode_t mode, dev_t dev)
{
	(void)dev;
	if (inode_is_node(parent) && (S_ISREG(mode) || !(mode & S_IFMT)))
		plain_make(daemon_of(req), req, parent, name, NODE_FILE, mode);
	else if (inode_is_node(parent))
		plain_refuse(daemon_of(req), req, EPERM, parent, name);
	else
		change_refuse(req, parent, name);
}

/* Reports to df(1) the space and the number of files in run/ and files/, by the limits of the mount and of the calling
 * user. */
void op_statfs(fuse_req_t req, fuse_ino_t ino)
{
	const struct engine *engine = daemon_of(req)->host.engine;
	const uint32_t uid = fuse_req_ctx(req)->uid;
	const struct room space = change_room(engine, uid, LIMIT_SPACE);
	const struct room files = change_room(engine, uid, LIMIT_FILES);
	const struct statvfs st = {.f_bsize = 4096,
		.f_frsize = 1024,
		.f_blocks = space.total,
		.f_bfree = space.free,
		.f_bavail = space.free < space.share ? space.free : space.share,
		.f_files = files.total,
		.f_ffree = files.free,
		.f_favail = files.free < files.share ? files.free : files.share,
		.f_namemax = NODE_NAME_MAX};

	(void)ino;
	fuse_reply_statfs(req, &st);
}

void op_mkdir(fuse_req_t req, fuse_ino_t parent, const char *name, mode_t mode)
{
	if (inode_is_node(parent))
		plain_make(daemon_of(req), req, parent, name, NODE_FOLDER, mode);
	else
		change_refuse(req, parent, name);
}

void op_rmdir(fuse_req_t req, fuse_ino_t parent, const char *name)
{
	if (inode_is_node(parent))
		plain_remove(daemon_of(req), req, parent, name, NODE_FOLDER);
	else
		change_refuse(req, parent, name);
}

void op_symlink(fuse_req_t req, const char *target, fuse_ino_t parent, const char *name)
{
	if (inode_is_node(parent))
		plain_symlink(daemon_of(req), req, parent, name, target);
	else
		change_refuse(req, parent, name);
}

void op_rename(fuse_req_t req, fuse_ino_t parent, const char *name, fuse_ino_t to,
	const char *new_name, unsigned flags)
{
	if (inode_is_node(parent))
		plain_rename(daemon_of(req), req, parent, name, to, new_name, flags);
	else if (inode_is_node(to))
		change_refuse(req, parent, name);
	else /* mv(1) looks for the target afterwards, which must not replace this refusal */
		refuse(req, EPERM,
			&(struct asked){.deed = DEED_CHANGE,
				.dir = (uint32_t)to,
				.name = new_name,
				.said = name,
				.size = strlen(name)});
}

void op_link(fuse_req_t req, fuse_ino_t ino, fuse_ino_t parent, const char *name)
{
	if (inode_is_node(parent))
		plain_link(daemon_of(req), req, ino, parent, name);
	else
		change_refuse(req, parent, name);
}

void op_readlink(fuse_req_t req, fuse_ino_t ino)
{
	if (inode_is_node(ino))
		plain_readlink(daemon_of(req), req, ino);
	else
		fuse_reply_err(req, EINVAL);
}

void op_fsync(fuse_req_t req, fuse_ino_t ino, int datasync, struct fuse_file_info *fi)
{
	(void)datasync, (void)fi;
	if (daemon_of(req)->call.behind)
		refuse(req, EIO,
			&(struct asked){.deed = DEED_OPEN, .dir = INODE_ROOT, .name = "fsync"});
	else if (inode_is_node(ino))
		plain_fsync(daemon_of(req), req, ino);
	else
		fuse_reply_err(req, 0);
}

void op_getxattr(fuse_req_t req, fuse_ino_t ino, const char *name, size_t size)
{
	plain_getxattr(daemon_of(req), req, ino, name, size);
}

/* Lists nothing, because a program that copies attributes could not set ours again. */
void op_listxattr(fuse_req_t req, fuse_ino_t ino, size_t size)
{
	(void)ino;
	if (size == 0)
		fuse_reply_xattr(req, 0);
	else
		fuse_reply_buf(req, NULL, 0);
}

/* Builds the lock_call for an fcntl(2) request. Only files in run/ and files/ have byte ranges, so any other lock
 * covers the whole file. */
static struct lock_call call_of(
	fuse_ino_t ino, const struct fuse_file_info *fi, const struct flock *lock, bool waits)
{
	return (struct lock_call){.inode = ino,
		.fh = fi->fh,
		.owner = fi->lock_owner,
		.kind = HOLD_FCNTL,
		.type = lock->l_type,
		.waits = waits,
		.part = inode_is_node(ino) ? part_of(lock) : (struct range){0}};
}

void op_getlk(fuse_req_t req, fuse_ino_t ino, struct fuse_file_info *fi, struct flock *lock)
{
	const struct lock_call call = call_of(ino, fi, lock, false);

	file_lock_get(daemon_of(req), req, &call);
}

/* Handles flock(2) or fcntl(2). It fails on a descriptor in locks/ whose hold is lost, so that the caller does not believe
 * that it has the lock. */
static void lock_set(fuse_req_t req, const struct lock_call *call)
{
	struct daemon *daemon = daemon_of(req);
	const struct handle *handle = handle_find(daemon, call->fh);
	const struct hold *hold = handle && call->type != F_UNLCK ? hold_of(handle) : NULL;

	if (!hold || host_holds(&daemon->host, hold->id)) {
		file_lock_set(daemon, req, call);
		return;
	}
	host_flush(&daemon->host); /* the line of the loss comes before the answer */
	refuse_inode(req, ESTALE, DEED_WRITE, call->inode);
}

void op_setlk(
	fuse_req_t req, fuse_ino_t ino, struct fuse_file_info *fi, struct flock *lock, int waits)
{
	const struct lock_call call = call_of(ino, fi, lock, waits);

	daemon_of(req)->oldest.fcntl = true;
	lock_set(req, &call);
}

void op_flock(fuse_req_t req, fuse_ino_t ino, struct fuse_file_info *fi, int op)
{
	const struct lock_call call = {.inode = ino,
		.fh = fi->fh,
		.kind = HOLD_FLOCK,
		.type = op & LOCK_UN   ? F_UNLCK
			: op & LOCK_SH ? F_RDLCK
				       : F_WRLCK,
		.waits = !(op & LOCK_NB)};

	lock_set(req, &call);
}

void op_flush(fuse_req_t req, fuse_ino_t ino, struct fuse_file_info *fi)
{
	struct daemon *daemon = daemon_of(req);

	hold_flush(daemon, handle_find(daemon, fi->fh), fuse_req_ctx(req)->pid);
	file_lock_flush(daemon, req, ino, fi->lock_owner);
}
