/* See view.h. */
#include "view.h"

#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "parts.h"
#include "report.h"
#include "storage_api.h"
#include "base/system.h"

#define FRESH_MS 2000 /* an older report counts as no answer */
#define LAG_MAX 1000  /* a node that lags by more Raft entries is "desynced" */

static struct node_view node_take(int id)
{
	struct node_view node = {
		.state = node_state(id), .member = report_member(id), .mount = report_mount(id)};
	bool alive = node.state != NODE_KILLED && node.state != NODE_PAUSED;
	int64_t since_ms = MAX(monotonic_ms() - FRESH_MS, board->nodes[id].ended_ms);

	node.up = alive && node.member.at_ms > since_ms;
	if (!alive || node.mount.at_ms <= since_ms) {
		strcpy(node.mount.state, "away");
		node.mount.trouble[0] = '\0';
	}
	return node;
}

static bool follows(const struct node_view *node, const struct node_view *leader)
{
	return node->up && node->state != NODE_PARTITIONED &&
		node->member.leader == leader->member.id &&
		node->member.term == leader->member.term;
}

static int leader_find(const struct node_view nodes[NODES])
{
	for (int id = 0; id < NODES; id++) {
		int votes = 0;

		for (int voter = 0; voter < NODES; voter++)
			votes += follows(&nodes[voter], &nodes[id]);
		if (votes > NODES / 2 && follows(&nodes[id], &nodes[id]))
			return id;
	}
	return -1;
}

/* Returns true if the audit log of `mount` contradicts the others. Logs of equal length must end in the same hash, so a
 * log differs unless most logs of its length share its hash. loktfs itself compares logs of different lengths, and
 * reports a conflict with the state "disputed". */
static bool differs(const struct node_view nodes[NODES], const struct mount_report *mount)
{
	int equal = 0, other = 0;

	for (int id = 0; id < NODES; id++) {
		if (nodes[id].mount.seq != mount->seq)
			continue;
		if (strcmp(nodes[id].mount.hash, mount->hash) == 0)
			equal++;
		else
			other++;
	}
	return other >= equal || strcmp(mount->state, "disputed") == 0;
}

struct view view_take(void)
{
	struct view view = {0};

	for (int id = 0; id < NODES; id++)
		view.nodes[id] = node_take(id);
	view.leader = leader_find(view.nodes);
	for (int id = 0; id < NODES; id++) {
		struct node_view *node = &view.nodes[id];

		view.term = MAX(view.term, node->member.term);
		view.commit_index = MAX(view.commit_index, node->member.commit_index);
		node->follows = view.leader >= 0 && follows(node, &view.nodes[view.leader]);
		node->serves = node->follows && node->state == NODE_RUNNING &&
			strcmp(node->mount.state, "serving") == 0;
		node->differs = differs(view.nodes, &node->mount);
	}
	return view;
}

static uint64_t lag(const struct view *view, int id)
{
	return view->commit_index - MIN(view->commit_index, view->nodes[id].member.applied_index);
}

/* Returns the percentage of the committed Raft entries that node `id` has applied. Returns 0 if the node is down or
 * partitioned, since a node that receives nothing should not look almost in sync. */
static uint64_t sync_percent(const struct view *view, int id)
{
	if (!view->nodes[id].up || view->nodes[id].state == NODE_PARTITIONED)
		return 0;
	return 100 * (view->commit_index - lag(view, id)) / MAX(view->commit_index, 1);
}

/* Returns the name of the Raft role of node `id`. etcd does not report the role, so a member that is not the leader
 * counts as a candidate unless it names another member as its leader. */
static const char *role(const struct view *view, int id)
{
	const struct node_view *node = &view->nodes[id];

	if (!node->up)
		return "down";
	if (id == view->leader)
		return "leader";
	return node->member.leader && node->member.leader != node->member.id ? "follower"
									     : "candidate";
}

static const char *health(const struct view *view, int id)
{
	const struct node_view *node = &view->nodes[id];

	if (node->up &&
		(node->differs || node->state == NODE_PARTITIONED || lag(view, id) > LAG_MAX))
		return "desynced";
	return node->serves ? "healthy" : "unhealthy";
}

static cJSON *node_json(const struct view *view, int id)
{
	const struct node_view *node = &view->nodes[id];
	cJSON *json = storage_of_node(id);
	char text[32];

	snprintf(text, sizeof(text), "http://localhost:%d", board->nodes[id].port);
	cJSON_AddStringToObject(json, "url", text);
	snprintf(text, sizeof(text), NODE_NAME, id);
	cJSON_AddStringToObject(json, "host", text);
	cJSON_AddStringToObject(json, "role", role(view, id));
	cJSON_AddStringToObject(json, "health", health(view, id));
	cJSON_AddStringToObject(json, "state", node_state_name(node->state));
	cJSON_AddNumberToObject(json, "term", node->member.term);
	cJSON_AddNumberToObject(json, "commit_index", node->member.commit_index);
	cJSON_AddNumberToObject(json, "applied_index", node->member.applied_index);
	cJSON_AddNumberToObject(json, "lag", lag(view, id));
	cJSON_AddNumberToObject(json, "sync_percent", sync_percent(view, id));
	cJSON_AddNumberToObject(json, "seq", node->mount.seq);
	cJSON_AddStringToObject(json, "hash", node->mount.hash);
	cJSON_AddStringToObject(json, "mount_state", node->mount.state);
	if (node->mount.trouble[0])
		cJSON_AddStringToObject(json, "trouble", node->mount.trouble);
	return json;
}

static cJSON *head_json(int own, int leader, uint64_t term, uint64_t commit_index)
{
	cJSON *json = cJSON_CreateObject();

	cJSON_AddNumberToObject(json, "node_id", own);
	if (leader < 0)
		cJSON_AddNullToObject(json, "leader");
	else
		cJSON_AddNumberToObject(json, "leader", leader);
	cJSON_AddNumberToObject(json, "term", term);
	cJSON_AddNumberToObject(json, "commit_index", commit_index);
	return json;
}

cJSON *view_status(int own)
{
	struct view view = view_take();
	cJSON *json = head_json(own, view.leader, view.term, view.commit_index);
	cJSON *nodes = cJSON_AddArrayToObject(json, "nodes");
	bool agree = view.leader >= 0;

	for (int id = 0; nodes && id < NODES; id++) {
		cJSON_AddItemToArray(nodes, node_json(&view, id));
		agree &= !view.nodes[id].differs;
	}
	cJSON_AddBoolToObject(json, "quorum", view.leader >= 0);
	cJSON_AddBoolToObject(json, "agree", agree);
	return json;
}

cJSON *view_health(int own)
{
	struct view view = view_take();
	const struct node_view *node = &view.nodes[own];
	cJSON *json = head_json(own, node->follows ? view.leader : -1, node->member.term,
		node->member.commit_index);

	cJSON_AddStringToObject(json, "role", role(&view, own));
	cJSON_AddStringToObject(json, "health", health(&view, own));
	return json;
}
