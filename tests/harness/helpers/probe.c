/* The command of tests/stories/compare. It connects to a Unix socket, and reports each signal that it catches as one byte.
 *
 *	lokt-probe SOCKET catch|default   catches all signals, or only the markers SIGWINCH and SIGRTMAX
 *	lokt-probe --odd COMMAND…         runs the command with unusual limits, signals, descriptors and variables
 *	lokt-probe --closed COMMAND…      runs the command without standard descriptors
 *
 * Its first byte is its parent-death signal. It ends after reading two bytes: a signal to raise, or 0, and an exit code.
 */
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#define OWN_FDS 100 /* the probe's own descriptors begin here */
#define BROKEN 99

static int must(int result, const char *what)
{
	if (result < 0) {
		perror(what);
		exit(BROKEN);
	}
	return result;
}

static int moved(int fd)
{
	const int to = must(fcntl(fd, F_DUPFD, OWN_FDS), "a descriptor");

	close(fd);
	return to;
}

static void byte_send(int fd, int value)
{
	const char byte = (char)value;

	send(fd, &byte, 1, MSG_NOSIGNAL);
}

static void oddities_set(void)
{
	static const int ignored[] = {SIGHUP, SIGINT, SIGPIPE, SIGCHLD, SIGTTOU, SIGXFSZ};
	sigset_t blocked;

	for (size_t i = 0; i < sizeof(ignored) / sizeof(ignored[0]); i++)
		signal(ignored[i], SIG_IGN);
	sigemptyset(&blocked);
	sigaddset(&blocked, SIGTERM);
	sigaddset(&blocked, SIGUSR1);
	sigprocmask(SIG_BLOCK, &blocked, NULL);
	umask(057);
	must(setrlimit(RLIMIT_NOFILE, &(struct rlimit){200, 300}), "setrlimit");
	must(setrlimit(RLIMIT_STACK, &(struct rlimit){1 << 20, 2 << 20}), "setrlimit");
	must(setpriority(PRIO_PROCESS, 0, getpriority(PRIO_PROCESS, 0) + 1), "setpriority");
	must(dup2(open("/dev/zero", O_RDONLY | O_NONBLOCK | O_CLOEXEC), 9), "/dev/zero");
	must(dup2(9, 50), "dup2");
	setenv("LOKT_SLOT", "7", 1);
	setenv("not a name", "two\nlines", 1);
}

static int probe_run(const char *path, sigset_t caught)
{
	struct sockaddr_un address = {.sun_family = AF_UNIX};
	struct pollfd fds[] = {{moved(socket(AF_UNIX, SOCK_STREAM, 0)), POLLIN, 0},
		{moved(signalfd(-1, &caught, SFD_NONBLOCK)), POLLIN, 0}};
	struct signalfd_siginfo info;
	unsigned char end[2];
	int orphaned;

	sigprocmask(SIG_BLOCK, &caught, NULL);
	prctl(PR_GET_PDEATHSIG, &orphaned);
	snprintf(address.sun_path, sizeof(address.sun_path), "%s", path);
	must(connect(fds[0].fd, (struct sockaddr *)&address, sizeof(address)), path);
	byte_send(fds[0].fd, orphaned);
	while (poll(fds, 2, -1) > 0 && !fds[0].revents)
		while (read(fds[1].fd, &info, sizeof(info)) == sizeof(info))
			byte_send(fds[0].fd, (int)info.ssi_signo);
	if (read(fds[0].fd, end, sizeof(end)) != sizeof(end))
		return BROKEN;
	if (end[0]) {
		sigemptyset(&caught);
		sigaddset(&caught, end[0]);
		raise(end[0]);
		sigprocmask(SIG_UNBLOCK, &caught, NULL);
	}
	return end[1];
}

int main(int argc, char **argv)
{
	sigset_t caught;

	if (argc < 3)
		return BROKEN;
	if (argv[1][0] == '-') {
		if (strcmp(argv[1], "--odd") == 0)
			oddities_set();
		for (int fd = 0; strcmp(argv[1], "--closed") == 0 && fd <= STDERR_FILENO; fd++)
			close(fd);
		must(execvp(argv[2], argv + 2), argv[2]);
	}
	sigemptyset(&caught);
	sigaddset(&caught, SIGWINCH);
	sigaddset(&caught, SIGRTMAX);
	if (strcmp(argv[2], "catch") == 0)
		sigfillset(&caught);
	return probe_run(argv[1], caught);
}
