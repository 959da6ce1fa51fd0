/* See kernel.h. */
#include "kernel.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <syslog.h>
#include <unistd.h>

#include "fs/system/message.h"
#include "spawn.h"

/* Linux aborts the whole mount when a request waits for longer than this setting, and ours wait for locks. */
static void request_timeout_check(const char *setting)
{
	char path[64];
	FILE *file;
	unsigned seconds = 0;

	snprintf(path, sizeof(path), "/proc/sys/fs/fuse/%s", setting);
	file = fopen(path, "re");
	if (file && fscanf(file, "%u", &seconds) == 1 && seconds > 0)
		message(LOG_WARNING,
			"the kernel will abort this mount when a wait lasts %u s; set the sysctl "
			"fs.fuse.%s to 0, then mount again",
			seconds, setting);
	if (file)
		fclose(file);
}

/* The supervisor watches its server by a pidfd, and starts none that it cannot watch. */
static void pidfd_check(void)
{
	const int fd = process_fd(getpid());

	if (fd < 0)
		message(LOG_ERR,
			"cannot watch processes: pidfd_open: %s; use Linux 5.3 or later, and allow "
			"the call if a seccomp filter refuses it",
			strerror(errno));
	else
		close(fd);
}

void kernel_check(void)
{
	pidfd_check();
	request_timeout_check("max_request_timeout");
	request_timeout_check("default_request_timeout");
}
