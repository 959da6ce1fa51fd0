/* See keyboard.h. */
#include "keyboard.h"

#include <fcntl.h>
#include <paths.h>
#include <signal.h>
#include <unistd.h>

static bool has_terminal(void)
{
	const int fd = open(_PATH_TTY, O_RDONLY | O_NONBLOCK | O_CLOEXEC);

	if (fd >= 0)
		close(fd);
	return fd >= 0;
}

struct keyboard keyboard_find(void)
{
	if (!has_terminal())
		return (struct keyboard){};
	return (struct keyboard){.leader = getsid(0), .parent = getppid()};
}

bool keyboard_has_sent(const struct keyboard *keyboard, const struct signalfd_siginfo *info)
{
	const pid_t sender = (pid_t)info->ssi_pid;

	if (info->ssi_signo != SIGINT && info->ssi_signo != SIGHUP)
		return false;
	if (info->ssi_code == SI_KERNEL)
		return true;
	/* At a hangup the kernel signals only the session's leader, and a shell passes that on with kill(2). It does the same for a
	 * `kill -HUP` that the user types, but then the terminal is still there. */
	return info->ssi_signo == SIGHUP && sender &&
		(sender == keyboard->leader || sender == keyboard->parent) && !has_terminal();
}
