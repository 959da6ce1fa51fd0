/* See unit_progress.h. */
#include "unit_progress.h"

#include <limits.h>
#include <signal.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/system.h"
#include "ctrl_c.h"
#include "unit_file.h"

#define LOOK_MS 20 /* between two checks that the parent still runs */

bool unit_is_starting(bool user, const char *unit)
{
	const char *manager = user ? "--user" : "--system";
	char job[PATH_MAX] = "", state[64] = "";

	program_call(ARGV("systemctl", manager, "list-jobs", "--no-legend", "--full", unit), job,
		sizeof(job), true);
	if (strstr(job, " stop "))
		return false;
	if (strstr(job, " start ") || strstr(job, " restart "))
		return true;
	program_call(ARGV("systemctl", manager, "show", "--property=ActiveState", "--value", unit),
		state, sizeof(state), true);
	/* There is no stop job, so assume that a "deactivating" unit is cleaning up between two attempts. */
	return strcmp(state, "activating") == 0 || strcmp(state, "deactivating") == 0;
}

/* One shell runs both steps, so that they keep their order if systemd is slow and this process has ended. */
void unit_start_over(bool user, const char *unit)
{
	const char *steps =
		"systemctl $0 daemon-reload && exec systemctl $0 --no-block restart \"$1\"";

	ctrl_c_call(ARGV("sh", "-c", steps, user ? "--user" : "--system", unit), true);
}

/* The rescuer leaves the process group, which timeout(1) kills as a whole. It inherits the flock on lokt-mount.lock, so the
 * next `lokt mount` waits until it has finished. */
pid_t unit_rescuer_fork(bool user, const char *unit, char *path, const char *earlier)
{
	const pid_t parent = getpid(), rescuer = fork();

	if (rescuer != 0)
		return rescuer;
	setsid();
	while (getppid() == parent)
		sleep_ms(LOOK_MS);
	unit_file_restore(path, earlier);
	unit_start_over(user, unit);
	_exit(0);
}

void unit_rescuer_dismiss(pid_t rescuer)
{
	if (rescuer > 0 && kill(rescuer, SIGKILL) == 0)
		waitpid(rescuer, NULL, 0);
}
