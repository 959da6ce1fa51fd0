/* lokt-remote.so, for LD_PRELOAD: makes statfs(2) report every file system as NFS, except FUSE mounts. As on NFS
 * 4.2, fallocate(2) refuses FALLOC_FL_KEEP_SIZE. */
#include <errno.h>
#include <linux/falloc.h>
#include <linux/magic.h>
#include <stdint.h>
#include <sys/syscall.h>
#include <unistd.h>

#define FUSE_MAGIC 0x65735546

/* struct statfs begins with f_type. <sys/vfs.h> would rename these functions. */
static int type_replace(long result, long *type)
{
	if (result == 0 && *type != FUSE_MAGIC && *type != PROC_SUPER_MAGIC)
		*type = NFS_SUPER_MAGIC;
	return (int)result;
}

int statfs64(const char *path, long *fs), fstatfs64(int fd, long *fs);
int fallocate64(int fd, int mode, int64_t offset, int64_t len);

int statfs64(const char *path, long *fs)
{
	return type_replace(syscall(SYS_statfs, path, fs), fs);
}

int fstatfs64(int fd, long *fs)
{
	return type_replace(syscall(SYS_fstatfs, fd, fs), fs);
}

int fallocate64(int fd, int mode, int64_t offset, int64_t len)
{
	if (mode != FALLOC_FL_KEEP_SIZE)
		return (int)syscall(SYS_fallocate, fd, mode, offset, len);
	errno = EOPNOTSUPP;
	return -1;
}
