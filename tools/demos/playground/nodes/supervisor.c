/* See supervisor.h. */
#include "supervisor.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "directory.h"
#include "janitor.h"
#include "node.h"
#include "base/output.h"
#include "painter.h"
#include "parts.h"
#include "plumbing.h"
#include "playground/security/secrets.h"
#include "playground/security/settings.h"
#include "base/system.h"

#define TICK_MS 20
#define START_MS 60000

static struct supervisor_options own;
static sigset_t stop_signals;

static bool port_accept(int port, const char *user, int id)
{
	int err = port_check(port);

	if (err)
		say("cannot use port %d for the %s of node %d: %s; choose another --port", port,
			user, id, strerror(err));
	return !err;
}

/* Checks that --auth and --listen match those of the running nodes, because one node without a login would give access
 * to all. Then stores both on the board, and loads or creates the playground's key. Returns false after a message. */
static bool access_agree(void)
{
	if (board->nodes[0].port && (board->auth != own.auth || board->address != own.address)) {
		say("cannot start: the running nodes have another --auth or --listen; "
		    "give all nodes the same");
		return false;
	}
	board->auth = own.auth;
	board->address = own.address;
	return key_prepare();
}

/* Claims the nodes for the life of this process. Returns false after a message. */
static bool nodes_claim(void)
{
	for (int id = own.first; id <= own.last; id++) {
		if (board_claim(id) >= 0)
			continue;
		say("cannot start node %d: it already runs at http://localhost:%d; "
		    "if it was killed, restart it in another node's page, or run: %s",
			id, board->nodes[id].port, directory_command("stop"));
		return false;
	}
	for (int id = 0; id < NODES; id++) {
		if (!board->nodes[id].port || board->nodes[id].port == own.ports[id])
			continue;
		say("cannot start: the running nodes expect node %d at port %d; "
		    "correct --port or --peers",
			id, board->nodes[id].port);
		return false;
	}
	for (int id = own.first; id <= own.last; id++)
		if (!port_accept(own.ports[id], "web server", id) ||
			!port_accept(own.ports[id] + ETCD_PORT_OFFSET, "etcd", id))
			return false;
	if (!access_agree())
		return false;
	for (int id = 0; id < NODES; id++)
		board->nodes[id].port = own.ports[id];
	for (int id = own.first; id <= own.last; id++)
		node_adopt(id);
	return true;
}

/* Carries out the web servers' orders, such as "kill node 1", on this supervisor's nodes. If a node's process has crashed,
 * prints a message and returns false. */
static bool nodes_step(void)
{
	int lock = board_lock(0);
	char log[PATH_MAX], tail[400];
	bool fine = true;

	if (lock < 0)
		return true;
	for (int id = own.first; id <= own.last; id++) {
		enum part part = node_step(id);
		const char *line;

		painter_step(id);
		if (part == PARTS)
			continue;
		line = file_last_line(part_log(log, id, part), tail, sizeof(tail));
		say("the %s process of node %d ended%s%s; see %s", part_name(part), id,
			*line ? ": " : "", line, log);
		fine = false;
	}
	close(lock);
	return fine;
}

/* Sleeps for a tick. Returns false if the supervisor must end. */
static bool tick(void)
{
	const struct timespec time = {.tv_nsec = TICK_MS * 1000000};

	return sigtimedwait(&stop_signals, NULL, &time) < 0 && !board->nodes[own.first].quit &&
		board_claimed(own.first); /* false if the directory was removed */
}

/* Returns true once this supervisor's nodes have finished starting. While only one node runs, etcd has no quorum, so it
 * is enough that the node's web server listens. */
static bool nodes_ready(void)
{
	int started = 0;

	for (int id = 0; id < NODES; id++)
		started += node_state(id) == NODE_RUNNING || node_state(id) == NODE_STARTING;
	for (int id = own.first; id <= own.last; id++)
		if (node_state(id) == NODE_STARTING &&
			(started > 1 || !port_listens(own.ports[id])))
			return false;
	return true;
}

static bool nodes_await(void)
{
	int64_t end_ms = monotonic_ms() + START_MS;

	while (nodes_step() && tick()) {
		if (nodes_ready())
			return true;
		if (monotonic_ms() > end_ms) {
			say("cannot start: the nodes do not serve after %d s; see the logs in %s",
				START_MS / 1000, board_dir);
			break;
		}
	}
	return false;
}

static void announce(void)
{
	char host[16] = "localhost";

	if (own.address)
		address_text(host, own.address);
	for (int id = own.first; id <= own.last; id++)
		printf("node %d  http://%s:%d  %s/" NODE_MOUNT "\n", id, host, own.ports[id],
			board_dir, id);
	if (!board->nodes[own.first].ready)
		puts("The cluster serves once a second node runs in the same directory.");
	printf("Open http://%s:%d in a browser. ", host, own.ports[own.first]);
	if (own.foreground)
		puts("Stop with Ctrl-C.");
	else
		printf("Stop with: %s\n", directory_command("stop"));
	fflush(stdout);
}

/* Kills the web servers, asks the mounts to exit, and waits up to a second for the mounts. They can then end their
 * sessions in etcd, so the next start need not wait for those sessions to expire. */
static void mounts_leave(void)
{
	int64_t end_ms = monotonic_ms() + 1000;

	/* All web servers go first, or one of them would tell its page that the others were killed. */
	for (int id = own.first; id <= own.last; id++)
		group_signal(board->nodes[id].groups[PART_WEB], SIGKILL);
	for (int id = own.first; id <= own.last; id++) {
		struct board_node *node = &board->nodes[id];

		node->desired_state = NODE_KILLED;
		if (board->run.node == id)
			group_signal(board->run.group, SIGTERM);
		group_signal(node->groups[PART_MOUNT],
			node->paused || node->hang_ms ? SIGKILL : SIGTERM);
	}
	for (int id = own.first; id <= own.last; id++)
		if (group_await(board->nodes[id].groups[PART_MOUNT], end_ms))
			board->nodes[id].groups[PART_MOUNT] = 0;
}

static int failure(void)
{
	say("cannot start a process: %s; check the limits with 'ulimit -a'", strerror(errno));
	return CODE_ERROR;
}

/* Detaches from the terminal, and writes a byte to the pipe `launcher`, which tells the waiting `start` command that
 * the nodes are ready. */
static void detach(int launcher)
{
	char log[PATH_MAX];

	setsid();
	output_redirect(board_path(log, "supervisor.log"));
	if (write(launcher, "", 1) < 0) /* the command was killed */
		raise(SIGTERM);
	close(launcher);
}

/* Starts the nodes, supervises them until they are to stop, and then cleans up. Returns an exit code. `launcher` is a
 * pipe to the command that waits for the nodes to start, or -1 in the foreground. */
static int supervise(int launcher)
{
	int lock = board_lock(5000);
	bool started = nodes_claim();

	close(lock);
	if (!started)
		return CODE_ERROR;
	sigemptyset(&stop_signals);
	sigaddset(&stop_signals, SIGINT);
	sigaddset(&stop_signals, SIGTERM);
	sigaddset(&stop_signals, SIGHUP);
	sigprocmask(SIG_BLOCK, &stop_signals, NULL);
	if (!janitor_start())
		return failure();
	started = nodes_await() && passwords_make(false);
	if (started) {
		announce();
		if (launcher >= 0)
			detach(launcher);
		while (tick())
			nodes_step();
	}
	mounts_leave();
	janitor_finish();
	return started ? CODE_OK : CODE_ERROR;
}

int supervisor_start(const struct supervisor_options *options)
{
	int ends[2];
	pid_t child;
	char byte;

	own = *options;
	signal(SIGPIPE, SIG_IGN);
	signal(SIGCHLD, SIG_DFL);
	/* Occupy descriptors 0 to 2, so that board_claim() gets none of them. Redirecting the standard streams would
	 * release its lock. */
	for (int fd = 0; fd >= 0 && fd <= STDERR_FILENO;)
		fd = open("/dev/null", O_RDWR);
	closefrom(STDERR_FILENO + 1); /* an inherited descriptor may be the caller's lock */
	if (own.foreground)
		return supervise(-1);
	if (pipe2(ends, O_CLOEXEC) < 0 || (child = fork()) < 0)
		return failure();
	close(ends[child == 0 ? 0 : 1]);
	if (child == 0)
		return supervise(ends[1]);
	if (read(ends[0], &byte, 1) == 1)
		return CODE_OK;
	waitpid(child, NULL, 0);
	return CODE_ERROR;
}
