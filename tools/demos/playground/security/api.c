/* Handles the HTTP requests below /_playground/security, which concern the caller's login, the counts of refused
 * requests, and the security settings. */
#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "breaker.h"
#include "clients.h"
#include "playground/nodes/board.h"
#include "playground/web/request.h"
#include "playground/web/router.h"
#include "secrets.h"
#include "settings.h"
#include "trials.h"

static void session_get(struct http_request *request)
{
	cJSON *json = cJSON_CreateObject();
	char text[16];

	cJSON_AddStringToObject(json, "role", role_name(request->caller.role));
	cJSON_AddBoolToObject(json, "logged_in", *request->caller.session != '\0');
	cJSON_AddBoolToObject(json, "ready", sessions_known());
	cJSON_AddStringToObject(json, "address", address_text(text, request->caller.address));
	http_json(request, 200, json);
}

static void route_add(void *list, const struct http_route *route)
{
	cJSON *json = cJSON_CreateObject();

	cJSON_AddStringToObject(json, "method", route->method);
	cJSON_AddStringToObject(json, "path", route->path);
	cJSON_AddStringToObject(json, "role", role_name(route->role));
	cJSON_AddItemToArray(list, json);
}

static void permissions_get(struct http_request *request)
{
	cJSON *json = cJSON_CreateObject();

	router_each(route_add, cJSON_AddArrayToObject(json, "routes"));
	http_json(request, 200, json);
}

static cJSON *node_json(int id)
{
	static const char *const circuits[] = {"closed", "half-open", "open"};
	bool down = node_state(id) == NODE_KILLED || node_state(id) == NODE_PAUSED;
	cJSON *json = cJSON_CreateObject();

	cJSON_AddNumberToObject(json, "id", id);
	cJSON_AddStringToObject(json, "circuit", down ? "down" : circuits[breaker_state(id)]);
	cJSON_AddNumberToObject(
		json, "connections", down ? 0 : board->nodes[id].security.connections);
	return json;
}

/* Adds the recently blocked IP addresses of all nodes to `list`. Each appears once, even if several nodes have blocked
 * it. */
static void blocked_add(cJSON *list)
{
	uint32_t all[NODES * BLOCKED_KEPT];
	char text[16];

	for (int i = 0; i < NODES * BLOCKED_KEPT; i++) {
		int first = 0;

		all[i] = board->nodes[i / BLOCKED_KEPT].security.blocked[i % BLOCKED_KEPT];
		while (all[first] != all[i])
			first++;
		if (all[i] && first == i)
			cJSON_AddItemToArray(list, cJSON_CreateString(address_text(text, all[i])));
	}
}

static void stats_get(struct http_request *request)
{
	const struct settings settings = settings_get();
	cJSON *json = cJSON_CreateObject(), *nodes = cJSON_AddArrayToObject(json, "nodes");
	cJSON *by = cJSON_AddObjectToObject(json, "blocked_by");
	double allowed = 0, blocked = 0;

	for (int id = 0; id < NODES; id++) {
		allowed += (double)board->nodes[id].security.allowed;
		cJSON_AddItemToArray(nodes, node_json(id));
	}
	for (enum guard guard = 0; guard < GUARDS; guard++) {
		double sum = 0;

		for (int id = 0; id < NODES; id++)
			sum += (double)board->nodes[id].security.refused[guard];
		cJSON_AddNumberToObject(by, guard_name(guard), sum);
		blocked += sum;
	}
	cJSON_AddNumberToObject(json, "allowed", allowed);
	cJSON_AddNumberToObject(json, "blocked", blocked);
	blocked_add(cJSON_AddArrayToObject(json, "blocked_ips"));
	cJSON_AddNumberToObject(json, "burst_seconds", BURST_SECONDS);
	cJSON_AddItemToObject(json, "settings", settings_json(&settings));
	http_json(request, 200, json);
}

/* Each of these edits `settings` as the request's body says, or replies with an error and returns false. */
typedef bool settings_edit(struct http_request *request, struct settings *settings);

static bool members_replace(struct http_request *request, struct settings *settings)
{
	struct settings_fault fault;

	if (settings_merge(settings, request->body, &fault))
		return true;
	http_error(request, 400, fault.field, "cannot change the settings: %s is not valid; use %s",
		fault.field, fault.wanted);
	return false;
}

static bool rule_read(struct http_request *request, struct rule *rule)
{
	if (rule_parse(rule, request->body))
		return true;
	http_error(request, 400, nullptr,
		"cannot change the rules: the rule is not valid; "
		"use the action allow or deny and a network such as 127.0.0.9 or 10.0.0.0/8");
	return false;
}

static bool rule_append(struct http_request *request, struct settings *settings)
{
	struct rule rule;
	char text[20];

	if (!rule_read(request, &rule))
		return false;
	const struct rule *cover = settings_cover(settings, rule);

	if (cover) {
		http_error(request, 409, "network",
			"cannot add the rule: it would have no effect, because the earlier rule '%s %s' decides first; "
			"remove that rule first if you want this one to decide",
			cover->allow ? "allow" : "deny", rule_network(text, cover));
		return false;
	}
	if (settings->rule_count == RULES_MAX) {
		http_error(request, 409, nullptr,
			"cannot add the rule: there are %d already; remove one", RULES_MAX);
		return false;
	}
	settings->rules[settings->rule_count++] = rule;
	return true;
}

static bool rule_remove(struct http_request *request, struct settings *settings)
{
	struct rule rule;
	int kept = 0;

	if (!rule_read(request, &rule))
		return false;
	for (int i = 0; i < settings->rule_count; i++) {
		const struct rule each = settings->rules[i];

		if (each.network != rule.network || each.bits != rule.bits ||
			each.allow != rule.allow)
			settings->rules[kept++] = each;
	}
	settings->rule_count = kept;
	return true;
}

static void settings_store(struct http_request *request, const struct settings *settings)
{
	const char *force = http_query(request, "force");
	char text[16];

	if (!settings_allow(settings, request->caller.address) && (!force || strcmp(force, "1")))
		http_error(request, 409, "rules",
			"cannot change the rules: they would lock you out; allow %s in an earlier rule",
			address_text(text, request->caller.address));
	else if (!settings_save(settings))
		http_error(request, 500, NULL, "cannot save the settings: %s; check %s",
			strerror(errno), board_dir);
	else
		http_json(request, 200, settings_json(settings));
}

/* Reads, edits and stores the settings under one lock, so that no other admin's change is lost. */
static void settings_change(struct http_request *request, settings_edit *edit)
{
	int lock = board_lock(5000);

	if (lock < 0) {
		http_error(request, 503, NULL,
			"cannot change the settings: the playground is busy; try again");
		return;
	}
	struct settings settings = settings_get();

	if (edit(request, &settings))
		settings_store(request, &settings);
	close(lock);
}

static void settings_put(struct http_request *request)
{
	settings_change(request, members_replace);
}

static void add_rule_post(struct http_request *request)
{
	settings_change(request, rule_append);
}

static void remove_rule_post(struct http_request *request)
{
	settings_change(request, rule_remove);
}

static const struct http_route routes[] = {
	{.method = "GET",
		.path = "/_playground/security/session",
		.role = ROLE_NONE,
		.handle = session_get},
	{.method = "GET",
		.path = "/_playground/security/permissions",
		.role = ROLE_VIEWER,
		.handle = permissions_get},
	{.method = "GET",
		.path = "/_playground/security/stats",
		.role = ROLE_VIEWER,
		.handle = stats_get},
	{.method = "POST",
		.path = "/_playground/security/test-rate-limit",
		.role = ROLE_OPERATOR,
		.handle = trial_rate},
	{.method = "POST",
		.path = "/_playground/security/test-firewall",
		.role = ROLE_OPERATOR,
		.handle = trial_firewall},
	{.method = "POST",
		.path = "/_playground/security/test-connections",
		.role = ROLE_OPERATOR,
		.handle = trial_connections},
	{.method = "POST",
		.path = "/_playground/security/test-circuit",
		.role = ROLE_OPERATOR,
		.handle = trial_circuit},
	{.method = "PUT",
		.path = "/_playground/security/settings",
		.role = ROLE_ADMIN,
		.handle = settings_put},
	{.method = "POST",
		.path = "/_playground/security/add-rule",
		.role = ROLE_ADMIN,
		.handle = add_rule_post},
	{.method = "POST",
		.path = "/_playground/security/remove-rule",
		.role = ROLE_ADMIN,
		.handle = remove_rule_post},
	{0},
};

const struct http_module security_module = {routes, gate_start};
