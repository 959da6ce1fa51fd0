/* See plumbing.h. */
#include "plumbing.h"

#include <errno.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <signal.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <unistd.h>

#include "base/system.h"

void output_redirect(const char *log)
{
	descriptor_replace(STDIN_FILENO, "/dev/null", O_RDONLY);
	descriptor_replace(STDOUT_FILENO, log, O_WRONLY | O_CREAT | O_APPEND);
	dup2(STDOUT_FILENO, STDERR_FILENO);
}

pid_t group_fork(const char *log, int death_signal)
{
	pid_t child = child_fork(death_signal);
	sigset_t none;

	if (child >= 0)
		setpgid(child, child);
	if (child != 0)
		return child;
	closefrom(STDERR_FILENO + 1);
	output_redirect(log);
	sigemptyset(&none);
	sigprocmask(SIG_SETMASK, &none, NULL);
	return 0;
}

/* Binds a socket to a loopback port if `as_server` is true, or else connects to that port. Then closes the socket.
 * Returns 0 or an errno. */
static int port_try(int port, bool as_server)
{
	struct sockaddr_in in = {.sin_family = AF_INET,
		.sin_port = htons(port),
		.sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
	const struct sockaddr *address = (const struct sockaddr *)&in;
	int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0), on = 1, err = 0;
	struct timeval patience = {.tv_usec = 100000};

	if (fd < 0)
		return errno;
	setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof(on));
	setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &patience, sizeof(patience));
	if ((as_server ? bind(fd, address, sizeof(in)) : connect(fd, address, sizeof(in))) < 0)
		err = errno;
	close(fd);
	return err;
}

int port_check(int port)
{
	return port_try(port, true);
}

bool port_listens(int port)
{
	return port_try(port, false) == 0;
}

void point_detach(const char *path)
{
	if (point_mounted(path))
		mount_detach(path);
}
