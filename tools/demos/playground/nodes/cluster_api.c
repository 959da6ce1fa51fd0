/* Serves the HTTP API of the playground's cluster: its status, a stream of status updates, and the faults that users can
 * inject. */
#include <pthread.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/json_exact.h"
#include "directory.h"
#include "etcd.h"
#include "base/output.h"
#include "playground/web/events.h"
#include "playground/web/http.h"
#include "report.h"
#include "storage_api.h"
#include "base/system.h"
#include "view.h"

#define PATIENCE_MS 5000 /* the longest wait for board_lock(), an order or an election */
#define REPLY_MS 250     /* a node that ends or pauses itself gets this long to reply */

static int own_id;
static const char *start_command;

static void health_get(struct http_request *request)
{
	http_json(request, 200, view_health(own_id));
}

/* The status includes the command that starts the playground, because the page needs it when it can no longer ask. */
static cJSON *status_make(void)
{
	cJSON *json = view_status(own_id);

	cJSON_AddStringToObject(json, "start_command", start_command);
	return json;
}

static void status_get(struct http_request *request)
{
	http_json(request, 200, status_make());
}

/* Returns true if the web server of another node runs, or is about to. */
static bool another_runs(int id)
{
	for (int other = 0; other < NODES; other++)
		if (other != id && node_state(other) != NODE_KILLED &&
			node_state(other) != NODE_PAUSED)
			return true;
	return false;
}

/* Asks the supervisor, through the board, to put node `id` into `desired_state`. The caller holds board_lock(). Returns
 * NULL, or a message that says why the order is refused and what to do. */
static const char *order_write(int id, enum node_state desired_state, int signal)
{
	struct board_node *node = &board->nodes[id];
	enum node_state state = node_state(id);

	if (!node->supervisor)
		return "it has not been started; run 'lokt demo playground start' with its --node-id, --port and --peers";
	if (state == NODE_KILLED && desired_state != NODE_RUNNING)
		return "it is down; restart it first";
	if (state == NODE_PAUSED && desired_state == NODE_PARTITIONED)
		return "it is paused; restart it first";
	if ((desired_state == NODE_KILLED || desired_state == NODE_PAUSED) && !another_runs(id))
		return "it is the last running node, so nothing could bring it back; "
		       "restart another node first";
	node->due_ms = id == own_id ? monotonic_ms() + REPLY_MS : 0;
	if (desired_state == NODE_KILLED ||
		(desired_state == NODE_RUNNING && state == NODE_RUNNING))
		node->signal = signal;
	node->desired_state = desired_state;
	return NULL;
}

static void order_await(const struct board_node *node)
{
	int64_t end_ms = monotonic_ms() + PATIENCE_MS;

	while ((node->signal || node->paused != (node->desired_state == NODE_PAUSED)) &&
		monotonic_ms() < end_ms)
		sleep_ms(10);
}

/* Handles a request to kill, restart, pause or partition the node that the URL names. Waits for the supervisor to act
 * before it replies, unless the target is this node, which must reply before it is stopped. */
static void order(
	struct http_request *request, const char *verb, enum node_state desired_state, int signal)
{
	const char *text = http_id(request),
		   *why = "the playground is busy with another action; try again";
	int id = text[0] - '0', lock;

	if (id < 0 || id >= NODES || text[1]) {
		http_error(request, 404, "id",
			"cannot %s the node: there is no such node; use 0, 1 or 2", verb);
		return;
	}
	lock = board_lock(PATIENCE_MS);
	if (lock >= 0) {
		why = order_write(id, desired_state, signal);
		close(lock);
	}
	if (why) {
		http_error(request, 409, NULL, "cannot %s node %d: %s", verb, id, why);
		return;
	}
	if (id != own_id)
		order_await(&board->nodes[id]);
	http_message(request, 200, "Node %d is %s.", id, node_state_name(node_state(id)));
}

static void kill_post(struct http_request *request)
{
	const cJSON *given = cJSON_GetObjectItemCaseSensitive(http_body(request), "signal");
	const char *name = given ? cJSON_GetStringValue(given) : "TERM";

	if (name && strcmp(name, "TERM") == 0)
		order(request, "kill", NODE_KILLED, SIGTERM);
	else if (name && strcmp(name, "KILL") == 0)
		order(request, "kill", NODE_KILLED, SIGKILL);
	else
		http_error(request, 400, "signal",
			"cannot kill the node: the signal is not supported; use \"TERM\" or \"KILL\"");
}

static void restart_post(struct http_request *request)
{
	order(request, "restart", NODE_RUNNING, SIGTERM);
}

static void pause_post(struct http_request *request)
{
	order(request, "pause", NODE_PAUSED, 0);
}

static void partition_post(struct http_request *request)
{
	order(request, "partition", NODE_PARTITIONED, 0);
}

/* Forces an election, by asking etcd's leader to hand its leadership to the next follower. That follower campaigns at
 * once, which begins a new Raft term. */
static void election_post(struct http_request *request)
{
	struct view view = view_take();
	int next = (view.leader + 1) % NODES;
	char message[64];
	cJSON *json;

	if (view.leader < 0) {
		http_error(request, 503, NULL,
			"cannot force an election: the cluster has no leader; "
			"wait, or restart a node that is down");
		return;
	}
	if (!view.nodes[next].follows)
		next = (next + 1) % NODES;
	if (!etcd_move_leader(view.leader, view.nodes[next].member.id)) {
		http_error(request, 503, NULL,
			"cannot force an election: node %d did not give up the leadership; try again",
			view.leader);
		return;
	}
	for (int64_t end_ms = monotonic_ms() + PATIENCE_MS;
		view_take().leader != next && monotonic_ms() < end_ms;)
		sleep_ms(10);
	snprintf(message, sizeof(message), "Node %d won the election.", next);
	json = cJSON_CreateObject();
	cJSON_AddStringToObject(json, "message", message);
	cJSON_AddNumberToObject(json, "leader", next);
	http_json(request, 200, json);
}

static void status_publish(void)
{
	static char *last;
	cJSON *json = status_make();
	char *text = json_format(json);

	if (text && (!last || strcmp(text, last) != 0))
		events_publish(STREAM_CLUSTER, text);
	free(last);
	last = text;
	cJSON_Delete(json);
}

/* Runs the thread that publishes the cluster's status on its event stream. It wakes halfway between two samples of the
 * etcd members, so that all nodes have had time to report. */
static _Noreturn void *stream_main(void *unused)
{
	(void)unused;
	for (;;) {
		sleep_ms(REPORT_MS - (monotonic_ms() + REPORT_MS / 2) % REPORT_MS);
		status_publish();
	}
}

static bool cluster_start(const struct web_options *options)
{
	pthread_t thread;

	own_id = options->node_id;
	start_command = directory_start_command();
	status_publish();
	if (report_start(own_id) && pthread_create(&thread, NULL, stream_main, NULL) == 0)
		return true;
	say("cannot watch the cluster: a thread did not start; check the limits with 'ulimit -a'");
	return false;
}

static const struct http_route routes[] = {
	{.method = "GET", .path = "/_raft/health", .role = ROLE_VIEWER, .handle = health_get},
	{.method = "GET",
		.path = "/_playground/cluster/status",
		.role = ROLE_VIEWER,
		.handle = status_get},
	{.method = "GET",
		.path = "/_playground/cluster/wal-stats",
		.role = ROLE_VIEWER,
		.handle = storage_stats},
	{.method = "POST",
		.path = "/_playground/cluster/kill/:id",
		.role = ROLE_OPERATOR,
		.handle = kill_post},
	{.method = "POST",
		.path = "/_playground/cluster/restart/:id",
		.role = ROLE_OPERATOR,
		.handle = restart_post},
	{.method = "POST",
		.path = "/_playground/cluster/pause/:id",
		.role = ROLE_OPERATOR,
		.handle = pause_post},
	{.method = "POST",
		.path = "/_playground/cluster/partition/:id",
		.role = ROLE_OPERATOR,
		.handle = partition_post},
	{.method = "POST",
		.path = "/_playground/cluster/force-election",
		.role = ROLE_OPERATOR,
		.handle = election_post},
	{.method = "POST",
		.path = "/_playground/cluster/snapshot",
		.role = ROLE_OPERATOR,
		.handle = storage_snapshot},
	{0},
};

const struct http_module cluster_module = {routes, cluster_start};
