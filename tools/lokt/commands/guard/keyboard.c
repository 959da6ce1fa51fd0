/* See keyboard.h. */
#include "keyboard.h"

#include <fcntl.h>
#include <paths.h>
#include <signal.h>
#include <unistd.h>

#include "client/proc/process.h"

static bool has_terminal(void)
{
	const int fd = open(_PATH_TTY, O_RDONLY | O_NONBLOCK | O_CLOEXEC);

	if (fd >= 0)
		close(fd);
	return fd >= 0;
}

struct keyboard keyboard_find(void)
{
	struct keyboard keyboard = {};
	const pid_t session = getsid(0);

	if (!has_terminal())
		return keyboard;
	keyboard.shells[keyboard.count++] = session;
	/* The warden of an outer guard is in a session of its own, but the ancestors above it are not. */
	for (pid_t pid = getppid(); pid > 0 && pid != session && keyboard.count < KEYBOARD_SHELLS;
		pid = (pid_t)process_parent(pid))
		if (getsid(pid) == session)
			keyboard.shells[keyboard.count++] = pid;
	return keyboard;
}

static bool is_shell(const struct keyboard *keyboard, pid_t pid)
{
	for (int i = 0; i < keyboard->count; i++)
		if (keyboard->shells[i] == pid)
			return true;
	return false;
}

bool keyboard_has_sent(const struct keyboard *keyboard, const struct signalfd_siginfo *info)
{
	if (info->ssi_signo != SIGINT && info->ssi_signo != SIGHUP)
		return false;
	if (info->ssi_code == SI_KERNEL)
		return true;
	/* At a hangup the kernel signals only the session's leader, and a shell passes that on with kill(2). It does the same for a
	 * `kill -HUP` that the user types, but then the terminal is still there. */
	return info->ssi_signo == SIGHUP && is_shell(keyboard, (pid_t)info->ssi_pid) &&
		!has_terminal();
}
