/* See supervisor.h. */
#include "supervisor.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/output.h"
#include "base/system.h"
#include "directory.h"
#include "painter.h"
#include "parts.h"
#include "playground/security/secrets.h"
#include "playground/security/settings.h"
#include "plumbing.h"
#include "report.h"

#define PATIENCE_MS 3000 /* for killed processes to disappear */

/* The process that kills the playground's nodes and removes their mounts when their supervisor ends, even by SIGKILL. */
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

/* Starts the janitor, the process that cleans up the caller's nodes when the caller ends. The janitor inherits the locks
 * from board_claim(), and holds them until it is done. Returns false with errno set on failure. */
static bool janitor_start(void)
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

/* Kills the processes of the nodes that the caller supervises, and removes their mounts. Then ends the process that
 * janitor_start() started. */
static void janitor_finish(void)
{
	/* Adopt orphaned grandchildren, so that sweep() can reap them. init may be slow to do that. */
	prctl(PR_SET_CHILD_SUBREAPER, 1);
	sweep(getpid());
	close(lifeline);
	waitpid(janitor, NULL, 0);
}

#define GRACE_MS 700  /* from SIGTERM to SIGKILL */
#define RETRY_MS 1000 /* from a crash to the restart */
/* How long the start of the web server waits for the mount. Without a quorum the mount never appears, and the page must
 * be able to show that. */
#define MOUNT_WAIT_MS 3000

static struct timers {
	int64_t began_ms;        /* when a part was last started */
	int64_t start_ms[PARTS]; /* a part is not started before then */
	int64_t kill_ms[PARTS];  /* a part that is ending gets SIGKILL then */
} timers[NODES];

/* Makes the caller the supervisor of node `id`. Creates the node's directories, and marks the node as starting in the
 * shared memory (board.h). */
static void node_adopt(int id)
{
	struct board_node *node = &board->nodes[id];
	char path[PATH_MAX];

	mkdir(board_path(path, NODE_NAME, id), 0700);
	point_detach(board_path(path, NODE_MOUNT, id));
	mkdir(path, 0700);
	for (enum part part = 0; part < PARTS; part++)
		node->groups[part] = 0;
	node->quit = node->ready = node->paused = false;
	node->signal = 0;
	node->desired_state = NODE_RUNNING;
	node->supervisor = getpid();
}

static enum part parts_reap(int id)
{
	struct board_node *node = &board->nodes[id];
	enum part crashed = PARTS;
	char path[PATH_MAX];

	for (enum part part = 0; part < PARTS; part++) {
		if (!group_ended(node->groups[part], NULL))
			continue;
		node->groups[part] = 0;
		node->ready = false;
		node->ended_ms = monotonic_ms();
		timers[id].start_ms[part] = monotonic_ms() + RETRY_MS;
		if (part == PART_MOUNT)
			point_detach(board_path(path, NODE_MOUNT, id));
		if (!node->signal && crashed == PARTS)
			crashed = part;
	}
	return crashed;
}

/* Takes the next step in ending a node's processes, in the reverse of their starting order. SIGTERM goes to one process
 * at a time, so that the mount can still end its session in etcd. After SIGKILL the next process is signalled without
 * waiting, since the killed one may be blocked on the mount. */
static void parts_end(int id)
{
	struct board_node *node = &board->nodes[id];
	bool left = false;

	for (int part = PARTS - 1; part >= 0; part--) {
		int64_t *kill_ms = &timers[id].kill_ms[part];

		if (!node->groups[part])
			continue;
		left = true;
		if (node->signal == SIGKILL || (*kill_ms && monotonic_ms() >= *kill_ms)) {
			group_signal(node->groups[part], SIGKILL);
			continue;
		}
		if (!*kill_ms) {
			kill(node->groups[part], SIGTERM);
			*kill_ms = monotonic_ms() + GRACE_MS;
		}
		return;
	}
	if (!left) {
		timers[id] = (struct timers){0};
		node->signal = 0;
	}
}

static bool part_may_start(int id, enum part part)
{
	char path[PATH_MAX];

	if (monotonic_ms() < timers[id].start_ms[part])
		return false;
	if (part == PART_MOUNT)
		return port_listens(board->nodes[id].port + ETCD_PORT_OFFSET);
	return part != PART_WEB || point_mounted(board_path(path, NODE_MOUNT, id)) ||
		monotonic_ms() > timers[id].began_ms + MOUNT_WAIT_MS;
}

static void parts_start(int id)
{
	struct board_node *node = &board->nodes[id];
	bool complete = true;

	for (enum part part = 0; part < PARTS; part++) {
		if (!node->groups[part] && part_may_start(id, part)) {
			node->groups[part] = part_start(id, part);
			timers[id].began_ms = monotonic_ms();
		}
		complete &= node->groups[part] != 0;
	}
	if (!node->ready && complete)
		node->ready = report_serves(id, timers[id].began_ms) && port_listens(node->port);
}

/* Simulates a hung mount for the test of the circuit breaker: keeps loktfs stopped with SIGSTOP until `hang_ms`, and
 * then resumes it. */
static void mount_hang(struct board_node *node)
{
	if (!node->hang_ms || node->paused)
		return;
	if (node->signal || monotonic_ms() >= node->hang_ms)
		node->hang_ms = 0;
	group_signal(node->groups[PART_MOUNT], node->hang_ms ? SIGSTOP : SIGCONT);
}

/* Pauses or resumes a node. SIGSTOP is asynchronous, so a process could still take board_lock() and stop while holding it. The
 * order to resume needs that lock too. To prevent this deadlock, the supervisor holds the node's gate for the whole pause. */
static void parts_pause(int id, bool pause)
{
	static int gates[NODES];
	struct board_node *node = &board->nodes[id];

	if (!pause)
		close(gates[id]);
	else if ((gates[id] = board_gate_lock(id)) < 0)
		return; /* the next step retries */
	/* The relay keeps running, so that it can drop the node's traffic. */
	for (enum part part = PART_ETCD; part < PARTS; part++)
		group_signal(node->groups[part], pause ? SIGSTOP : SIGCONT);
	node->paused = pause;
}

/* Starts or signals the processes of node `id` to bring it closer to its requested state. It does not block. Returns
 * which of the processes has crashed, or PARTS if none has. A crashed process is restarted a second later. */
static enum part node_step(int id)
{
	struct board_node *node = &board->nodes[id];
	enum part crashed = parts_reap(id);
	bool pause = node->desired_state == NODE_PAUSED;

	if (monotonic_ms() < node->due_ms)
		return crashed;
	if (pause != node->paused)
		parts_pause(id, pause);
	mount_hang(node);
	if (node->signal)
		parts_end(id);
	else if (!pause && node->desired_state != NODE_KILLED)
		parts_start(id);
	return crashed;
}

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
		    "if it was killed, restart it in another node's page, or run:\t%s",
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
