/* Serves the HTTP requests that start and stop the mosaic demo, and that fetch the tiles painted so far. */
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <openssl/evp.h>

#include "painter.h"
#include "parts.h"
#include "playground/web/http.h"
#include "base/system.h"
#include "view.h"

#define PATIENCE_MS 5000

/* The default settings of a run, which paints for about half a minute. */
static const struct board_run defaults = {.columns = 48, .rows = 27, .workers = 9, .tile_ms = 10};

/* Reads the optional integer `name` from the request's body into `*out`. If it is not a whole number from `min` to
 * `max`, replies with status 400 and returns false. */
static bool number_take(struct http_request *request, const char *name, int min, int max, int *out)
{
	const cJSON *item = cJSON_GetObjectItemCaseSensitive(http_body(request), name);

	if (!item)
		return true;
	*out = item->valueint;
	if (cJSON_IsNumber(item) && item->valuedouble == *out && *out >= min && *out <= max)
		return true;
	http_error(request, 400, name,
		"cannot start the mosaic: %s is not valid; use a whole number from %d to %d", name,
		min, max);
	return false;
}

/* Removes the last run's files, and asks the supervisor, through the board, to start `run`. The caller holds
 * board_lock(). Returns NULL, or a message that says why the run is refused and what to do. */
static const char *run_order(struct board_run *run)
{
	struct view view = view_take();
	char path[PATH_MAX];
	bool any = false;

	if (board->run.state == RUN_PAINTING)
		return "a mosaic is already being painted; stop it, or wait until it is finished";
	for (int id = 0; id < NODES; id++) {
		run->hosts[id] = view.nodes[id].serves;
		any |= run->hosts[id];
	}
	if (!any)
		return "no node can grant locks right now; wait, or restart a node that is down";
	if (folder_remove(AT_FDCWD, board_path(path, MOSAIC_DIR)) ||
		folder_remove(AT_FDCWD, board_path(path, MOSAIC_LOG)))
		return "the last run's files cannot be removed; check the playground's directory";
	run->id = board->run.id + 1;
	run->state = RUN_PAINTING;
	board->run = *run;
	return NULL;
}

static void start_post(struct http_request *request)
{
	const char *why = "the playground is busy with another action; try again";
	struct board_run run = defaults;
	cJSON *json;
	int lock;

	run.node = http_options(request)->node_id;
	run.seed = 1337 + board->run.id;
	if (!number_take(request, "columns", 1, 128, &run.columns) ||
		!number_take(request, "rows", 1, 72, &run.rows) ||
		!number_take(request, "workers", NODES, 96, &run.workers) ||
		!number_take(request, "tile_ms", 0, 1000, &run.tile_ms) ||
		!number_take(request, "seed", 0, INT_MAX, &run.seed))
		return;
	lock = board_lock(PATIENCE_MS);
	if (lock >= 0) {
		why = run_order(&run);
		close(lock);
	}
	if (why) {
		http_error(request, 409, NULL, "cannot start the mosaic: %s", why);
		return;
	}
	json = cJSON_CreateObject();
	cJSON_AddStringToObject(json, "message", "The mosaic is being painted.");
	cJSON_AddNumberToObject(json, "run", run.id);
	http_json(request, 200, json);
}

static void stop_post(struct http_request *request)
{
	int64_t end_ms = monotonic_ms() + PATIENCE_MS;

	if (board->run.state != RUN_PAINTING) {
		http_error(request, 409, NULL,
			"cannot stop the mosaic: no mosaic is being painted; start one first");
		return;
	}
	board->run.stop = true;
	while (board->run.stop && board->run.state == RUN_PAINTING && monotonic_ms() < end_ms)
		sleep_ms(10);
	http_message(request, 200, "The mosaic %s.",
		monotonic_ms() < end_ms ? "is stopped" : "stops once no node is paused");
}

/* Converts a line of the mosaic's ledger, the file that lists the painted tiles, to the JSON of a tile. Returns NULL if
 * the line describes no tile. */
static cJSON *tile_json(const char *line, int node)
{
	unsigned char rgb[3], base64[5];
	cJSON *json;
	int x, y;

	if (sscanf(line, "{\"i\":%*d,\"x\":%d,\"y\":%d,\"rgb\":[%hhu,%hhu,%hhu]", &x, &y, &rgb[0],
		    &rgb[1], &rgb[2]) != 5)
		return NULL;
	EVP_EncodeBlock(base64, rgb, sizeof(rgb));
	json = cJSON_CreateObject();
	cJSON_AddNumberToObject(json, "x", x);
	cJSON_AddNumberToObject(json, "y", y);
	cJSON_AddNumberToObject(json, "node", node);
	cJSON_AddStringToObject(json, "rgb", (char *)base64);
	return json;
}

/* Adds to `json` the number of painted tiles, in total and for each node, and the tiles from number `from` on. `ledger`
 * is the file that lists the painted tiles, or NULL. */
static void tiles_add(cJSON *json, FILE *ledger, long long from)
{
	cJSON *tiles = cJSON_AddArrayToObject(json, "tiles");
	int by_node[NODES] = {0}, painted = 0, node;
	char line[2048];

	while (tiles && ledger && fgets(line, sizeof(line), ledger) && strchr(line, '\n')) {
		const char *host = strstr(line, ",\"host\":");

		if (!host || sscanf(host, ",\"host\":\"" NODE_NAME, &node) != 1 || node < 0 ||
			node >= NODES)
			break;
		by_node[node]++;
		if (painted++ >= from)
			cJSON_AddItemToArray(tiles, tile_json(line, node));
	}
	cJSON_AddNumberToObject(json, "painted", painted);
	cJSON_AddNumberToObject(json, "next", painted);
	cJSON_AddItemToObject(json, "by_node", cJSON_CreateIntArray(by_node, NODES));
}

/* Adds "verdict" to `json`. If the run has succeeded or failed, that is the result of the mosaic's verification, or
 * else the last error in its log. Otherwise it is empty. */
static void verdict_add(cJSON *json, enum run_state state)
{
	bool ended = state == RUN_VERIFIED || state == RUN_FAILED;
	char path[PATH_MAX], line[512], verdict[512] = "";
	FILE *log = ended ? fopen(board_path(path, MOSAIC_LOG), "re") : NULL;

	if (state == RUN_FAILED)
		strcpy(verdict, "the run ended early; see " MOSAIC_LOG);
	while (log && fgets(line, sizeof(line), log)) {
		sscanf(line, "lokt: %511[^\n]", verdict);
		if (sscanf(line, "VERIFIED %511[^\n]", verdict) == 1 ||
			(strstr(line, "first offending") &&
				sscanf(line, "%511[^\n]", verdict) == 1))
			break;
	}
	if (log)
		fclose(log);
	cJSON_AddStringToObject(json, "verdict", verdict);
}

static cJSON *run_json(const struct board_run *run)
{
	static const char *const states[] = {"idle", "painting", "verified", "failed", "stopped"};
	cJSON *json = cJSON_CreateObject();

	cJSON_AddNumberToObject(json, "run", run->id);
	cJSON_AddStringToObject(json, "state", states[run->state]);
	verdict_add(json, run->state);
	cJSON_AddStringToObject(json, "lock", MOSAIC_LOCK);
	cJSON_AddNumberToObject(json, "columns", run->columns);
	cJSON_AddNumberToObject(json, "rows", run->rows);
	cJSON_AddNumberToObject(json, "tile_px", 1);
	cJSON_AddNumberToObject(json, "total", run->columns * run->rows);
	return json;
}

static void mosaic_get(struct http_request *request)
{
	char path[PATH_MAX];
	FILE *ledger = NULL;
	long long from = 0;
	cJSON *json;
	int lock;

	if (!http_query_number(request, "from", 0, INT_MAX, &from))
		return;
	/* Hold the lock, so that no new run starts between reading the run and opening its ledger. */
	lock = board_lock(PATIENCE_MS);
	json = run_json(board->run.id ? &board->run : &defaults);
	if (board->run.id)
		ledger = fopen(board_path(path, MOSAIC_DIR "/mosaic.ledger.jsonl"), "re");
	if (lock >= 0)
		close(lock);
	tiles_add(json, ledger, from);
	if (ledger)
		fclose(ledger);
	http_json(request, 200, json);
}

static const struct http_route routes[] = {
	{.method = "GET", .path = "/_playground/mosaic", .role = ROLE_VIEWER, .handle = mosaic_get},
	{.method = "POST",
		.path = "/_playground/mosaic/start",
		.role = ROLE_OPERATOR,
		.handle = start_post},
	{.method = "POST",
		.path = "/_playground/mosaic/stop",
		.role = ROLE_OPERATOR,
		.handle = stop_post},
	{0},
};

const struct http_module mosaic_module = {routes, NULL};
