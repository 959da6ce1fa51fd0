/* Handles the FUSE requests that are allowed only in run/ and files/, and refuses them elsewhere. */
#ifndef FS_FILE_OPS_H
#define FS_FILE_OPS_H

#include "fs/files/common/daemon.h"
#include "fs/system/fuse/fuse.h"

static inline struct daemon *daemon_of(fuse_req_t req)
{
	struct daemon *daemon = fuse_req_userdata(req);

	daemon->call.heard = true;
	return daemon;
}

/* Refuses a request to create or change a name in a folder that does not allow it, such as locks/. */
void change_refuse(fuse_req_t req, fuse_ino_t parent, const char *name);

/* The handlers of FUSE operations. libfuse describes each in struct fuse_lowlevel_ops. */
void op_mknod(fuse_req_t req, fuse_ino_t parent, const char *name, mode_t mode, dev_t dev);
void op_statfs(fuse_req_t req, fuse_ino_t ino);
void op_mkdir(fuse_req_t req, fuse_ino_t parent, const char *name, mode_t mode);
void op_rmdir(fuse_req_t req, fuse_ino_t parent, const char *name);
void op_symlink(fuse_req_t req, const char *target, fuse_ino_t parent, const char *name);
void op_rename(fuse_req_t req, fuse_ino_t parent, const char *name, fuse_ino_t to,
	const char *new_name, unsigned flags);
void op_link(fuse_req_t req, fuse_ino_t ino, fuse_ino_t parent, const char *name);
void op_readlink(fuse_req_t req, fuse_ino_t ino);
void op_fsync(fuse_req_t req, fuse_ino_t ino, int datasync, struct fuse_file_info *fi);
void op_getxattr(fuse_req_t req, fuse_ino_t ino, const char *name, size_t size);
void op_listxattr(fuse_req_t req, fuse_ino_t ino, size_t size);
void op_getlk(fuse_req_t req, fuse_ino_t ino, struct fuse_file_info *fi, struct flock *lock);
void op_setlk(
	fuse_req_t req, fuse_ino_t ino, struct fuse_file_info *fi, struct flock *lock, int waits);
void op_flock(fuse_req_t req, fuse_ino_t ino, struct fuse_file_info *fi, int op);
void op_flush(fuse_req_t req, fuse_ino_t ino, struct fuse_file_info *fi);

#endif
