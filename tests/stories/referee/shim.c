/* lokt-referee.so, for LD_PRELOAD in the daemon.
 *
 * A sync does not reach the disk. It notes the file's size in $LOKT_SYNCED/INODE, so that a power failure can cut off
 * the rest.
 * With $LOKT_BEFORE_6_15 the kernel does not report how a process ended once its parent has reaped it. */
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#define PIDFD_IOCTLS 0xff
#define PIDFD_INFO 11

/* The note gets the size by ftruncate(2), so that no reader sees half a number. */
int fdatasync(int fd)
{
	char path[PATH_MAX];
	struct stat st;

	if (fstat(fd, &st) != 0)
		return -1;
	snprintf(path, sizeof(path), "%s/%llu", getenv("LOKT_SYNCED"),
		(unsigned long long)st.st_ino);
	const int note = open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);

	if (note < 0 || ftruncate(note, st.st_size) != 0)
		abort();
	return close(note);
}

int fsync(int fd)
{
	return fdatasync(fd);
}

int ioctl(int fd, unsigned long request, ...)
{
	va_list args;

	va_start(args, request);
	void *argument = va_arg(args, void *);

	va_end(args);
	if (_IOC_TYPE(request) == PIDFD_IOCTLS && _IOC_NR(request) == PIDFD_INFO &&
		getenv("LOKT_BEFORE_6_15")) {
		errno = ENOTTY;
		return -1;
	}
	return (int)syscall(SYS_ioctl, fd, request, argument);
}
