/* See prober.h. */
#include "prober.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <spawn.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

/* Starts the probing process for `path`, with `input` as its standard input. Returns 0 or an errno. */
static int prober_spawn(pid_t *pid, const char *path, int input)
{
	char name[] = "loktfs", role[] = ROLE_PROBE;
	char *const argv[] = {name, role, (char *)(uintptr_t)path, NULL};
	posix_spawn_file_actions_t actions;
	int err = posix_spawn_file_actions_init(&actions);

	if (err != 0)
		return err;
	if ((err = posix_spawn_file_actions_adddup2(&actions, input, STDIN_FILENO)) == 0)
		err = posix_spawn(pid, "/proc/self/exe", &actions, NULL, argv, environ);
	posix_spawn_file_actions_destroy(&actions);
	return err;
}

static int prober_start(struct prober *prober, const char *path)
{
	int ends[2], err;
	pid_t pid = 0;

	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) != 0)
		return errno;
	if ((err = prober_spawn(&pid, path, ends[1])) == 0)
		*prober = (struct prober){pid, ends[0]};
	else
		close(ends[0]);
	close(ends[1]);
	return err;
}

/* Kills and reaps the probing process, after it has closed its end of the socket. */
static void prober_reap(struct prober *prober)
{
	close(prober->fd);
	kill(prober->pid, SIGKILL);
	waitpid(prober->pid, NULL, 0);
	prober->pid = 0;
}

int prober_ask(struct prober *prober, const char *path)
{
	const int err = prober->pid ? 0 : prober_start(prober, path);

	if (err != 0)
		return err;
	if (send(prober->fd, "", 1, MSG_NOSIGNAL) == 1)
		return 0;
	const int failure = errno;

	if (failure == EPIPE || failure == ECONNRESET)
		prober_reap(prober);
	return failure;
}

int32_t prober_take(struct prober *prober)
{
	int32_t result;

	if (recv(prober->fd, &result, sizeof(result), 0) == sizeof(result))
		return result;
	prober_reap(prober);
	return -EPIPE;
}

int prober_run(const char *path)
{
	const int flags = AT_STATX_DONT_SYNC | AT_SYMLINK_NOFOLLOW | AT_NO_AUTOMOUNT;
	struct statx st;
	char asked;

	closefrom(STDERR_FILENO + 1);
	prctl(PR_SET_NAME, "loktfs-probe");
	while (read(STDIN_FILENO, &asked, 1) == 1) {
		const int32_t result = statx(AT_FDCWD, path, flags, STATX_MTIME, &st) == 0
			? (int32_t)st.stx_mtime.tv_nsec
			: -errno;

		if (send(STDIN_FILENO, &result, sizeof(result), MSG_NOSIGNAL) < 0)
			break;
	}
	return EXIT_SUCCESS;
}
