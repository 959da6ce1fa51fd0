/* See node.h. */
#include "node.h"

#include <signal.h>
#include <sys/stat.h>
#include <unistd.h>

#include "parts.h"
#include "plumbing.h"
#include "report.h"
#include "base/system.h"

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

void node_adopt(int id)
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

enum part node_step(int id)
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
