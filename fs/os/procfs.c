/* See procfs.h. */
#include "procfs.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <unistd.h>

size_t procfs_read(int64_t pid, const char *name, char *text, size_t room)
{
	char path[96];

	*text = '\0';
	snprintf(path, sizeof(path), "/proc/%" PRId64 "/%s", pid, name);
	const int fd = open(path, O_RDONLY | O_CLOEXEC);

	if (fd < 0)
		return 0;
	const ssize_t len = read(fd, text, room - 1);
	const int err = len < 0 ? errno : ENODATA;

	close(fd);
	if (len <= 0) {
		errno = err;
		return 0;
	}
	text[len] = '\0';
	return (size_t)len;
}

bool procfs_stat(int64_t pid, struct stat_line *stat,
	size_t (*reader)(int64_t pid, const char *name, char *text, size_t room))
{
	char text[1024], name[32] = "stat";

	if (pid == getpid()) /* qemu-user makes up our own file, with another start time */
		snprintf(name, sizeof(name), "task/%d/stat", (int)pid);
	return reader(pid, name, text, sizeof(text)) > 0 &&
		stat_line_parse(text, sysconf(_SC_CLK_TCK), stat);
}
