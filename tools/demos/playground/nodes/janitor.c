/* See janitor.h. */
#include "janitor.h"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "parts.h"
#include "plumbing.h"
#include "base/system.h"

#define PATIENCE_MS 3000 /* for killed processes to disappear */

static pid_t janitor;
static int lifeline = -1; /* the janitor acts when this pipe is closed */

/* Sends SIGKILL to a process group, and returns true if the group still had a process. Otherwise sets `*group` to 0 and
 * returns false. */
static bool group_sweep(_Atomic pid_t *group)
{
	if (*group > 1 && kill(-*group, SIGKILL) == 0)
		return true;
	*group = 0;
	return false;
}

/* Kills the processes of the nodes that `supervisor` manages, and of their mosaic run. Returns true if any process is
 * left. */
static bool processes_sweep(pid_t supervisor)
{
	bool left = false;

	while (waitpid(-1, NULL, WNOHANG) > 0)
		continue;
	for (int id = 0; id < NODES; id++) {
		if (board->nodes[id].supervisor != supervisor)
			continue;
		if (board->run.node == id)
			left |= group_sweep(&board->run.group);
		for (enum part part = 0; part < PARTS; part++)
			left |= group_sweep(&board->nodes[id].groups[part]);
	}
	return left;
}

static void sweep(pid_t supervisor)
{
	int64_t end_ms = monotonic_ms() + PATIENCE_MS;
	char path[PATH_MAX];

	while (processes_sweep(supervisor) && monotonic_ms() < end_ms)
		sleep_ms(10);
	for (int id = 0; id < NODES; id++) {
		if (board->nodes[id].supervisor != supervisor)
			continue;
		point_detach(board_path(path, NODE_MOUNT, id));
		if (board->run.node == id && board->run.state == RUN_PAINTING) {
			board->run.group = 0;
			board->run.state = RUN_STOPPED;
		}
		board->nodes[id].supervisor = 0;
	}
}

bool janitor_start(void)
{
	pid_t supervisor = getpid();
	int ends[2];

	if (pipe2(ends, O_CLOEXEC) < 0)
		return false;
	janitor = fork();
	if (janitor == 0) {
		setsid();
		prctl(PR_SET_NAME, "lokt-janitor");
		close(ends[1]);
		output_redirect("/dev/null");
		while (poll(&(struct pollfd){.fd = ends[0], .events = POLLIN}, 1, -1) < 1)
			continue;
		sweep(supervisor);
		_exit(0);
	}
	close(ends[0]);
	lifeline = ends[1];
	return janitor > 0;
}

void janitor_finish(void)
{
	/* Adopt orphaned grandchildren, so that sweep() can reap them. init may be slow to do that. */
	prctl(PR_SET_CHILD_SUBREAPER, 1);
	sweep(getpid());
	close(lifeline);
	waitpid(janitor, NULL, 0);
}
