/* See follow.h. */
#include "follow.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/epoll.h>
#include <unistd.h>

int follow_open(int fd)
{
	struct epoll_event event = {.events = EPOLLIN};
	const int set = epoll_create1(EPOLL_CLOEXEC);

	if (set < 0 || epoll_ctl(set, EPOLL_CTL_ADD, fd, &event) == 0)
		return set;
	const int err = errno;

	close(set);
	errno = err;
	/* epoll refuses a file on a disk with EPERM. Such a file is always readable, so a duplicate of `fd` will do. */
	return err == EPERM ? fcntl(fd, F_DUPFD_CLOEXEC, 0) : -1;
}
