/* See parent.h. */
#include "parent.h"

#include <errno.h>
#include <signal.h>
#include <string.h>
#include <sys/wait.h>
#include <syslog.h>
#include <unistd.h>

#include "fs/files/common/daemon.h"
#include "fs/supervisor/start/spawn.h"
#include "fs/system/clock.h"
#include "fs/system/message.h"

#define DELAY_NS 10000000ULL /* until another supervisor is started, and twice that, and so on … */
/* … if the one before has not lived for so long, which is the longest. */
#define SETTLED_NS 10000000000ULL

void supervisor_lost(struct daemon *daemon)
{
	static uint64_t started_ns, delay_ns; /* of the last one that we started */
	const uint64_t now_ns = clock_mono();

	if (daemon->supervisor_fd >= 0)
		close(daemon->supervisor_fd);
	daemon->supervisor_fd = -1;
	if (daemon->carry.head->supervisor > 0) /* it may have been one of ours */
		waitpid(daemon->carry.head->supervisor, NULL, WNOHANG);
	daemon->carry.head->supervisor = 0;
	delay_ns = now_ns - started_ns > SETTLED_NS ? 0 : 2 * delay_ns + DELAY_NS;
	delay_ns = delay_ns < SETTLED_NS ? delay_ns : SETTLED_NS;
	started_ns = now_ns + delay_ns;
	daemon->supervisor_ns = started_ns;
}

void supervisor_replace(struct daemon *daemon)
{
	struct kept kept = *daemon->kept;
	int program = program_open();
	pid_t pid;

	kept.ready = -1;
	pid = spawn(program, ROLE_SUPERVISE, &daemon->options, &kept);
	daemon->supervisor_fd = pid > 0 ? process_fd(pid) : -1;
	daemon->supervisor_ns = 0;
	if (daemon->supervisor_fd >= 0) {
		daemon->carry.head->supervisor = pid;
		message(LOG_WARNING, "the supervisor ended; started another (pid %d)", pid);
	} else {
		message(LOG_WARNING, "the supervisor ended, and another cannot start: %s; retrying",
			strerror(errno));
		if (pid > 0 && kill(pid, SIGKILL) == 0)
			waitpid(pid, NULL, 0); /* never one that is not watched */
		supervisor_lost(daemon);
	}
	if (program >= 0)
		close(program);
}
