/* Handles the HTTP requests below /api/items, which read and change the playground's database. One thread, the writer,
 * queues this node's changes and commits many of them at a time. */
#include <curl/curl.h>
#include <pthread.h>
#include <string.h>

#include "base/duration.h"
#include "base/json_exact.h"
#include "base/system.h"
#include "listing.h"
#include "memory.h"
#include "news.h"
#include "peers.h"
#include "playground/web/http.h"
#include "playground/web/thread.h"
#include "scribe.h"
#include "store.h"

/* How many bytes the database log may grow before it is replaced by a snapshot. A larger value makes writes slower. The
 * log is a file in the mount, and the longer it lives, the more of it the cluster's checkpoints copy to etcd. */
#define SLACK_BYTES ((size_t)4 << 20)
#define COMPACTOR_MS 100
#define GATHER_US 100 /* gather() waits at most this long for each expected line */

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER; /* never held during I/O */
static pthread_cond_t filled = PTHREAD_COND_INITIALIZER;
static struct pendings inbox = STAILQ_HEAD_INITIALIZER(inbox);
/* `arrived` counts the lines in the inbox. The writer thread is woken when it reaches `wanted`. */
static int arrived, wanted;

/* Queues an item change for the database log, without blocking. The writer thread later stores the result in `pending`
 * and calls `pending->done`, which must drop the reference in `pending->version`. */
static void writer_submit(const cJSON *line, struct pending *pending)
{
	bool wakes;

	pending->line = allocated(json_format(line));
	pthread_mutex_lock(&mutex);
	STAILQ_INSERT_TAIL(&inbox, pending, link);
	wakes = ++arrived == wanted;
	pthread_mutex_unlock(&mutex);
	if (wakes)
		pthread_cond_signal(&filled);
}

/* Waits until the inbox has a line, and then briefly until it has `expected` lines, so that they share a commit.
 * `expected` counts the lines that the last commit finished or that arrived during it, so a lone client never waits.
 * The caller holds the mutex. */
static void gather(int expected)
{
	for (wanted = 1; arrived == 0;)
		pthread_cond_wait(&filled, &mutex);
	const int64_t end_us = monotonic_us() + expected * GATHER_US;
	const struct timespec end = {end_us / 1000000, end_us % 1000000 * 1000};

	for (wanted = expected; arrived < wanted;)
		if (pthread_cond_clockwait(&filled, &mutex, CLOCK_MONOTONIC, &end) != 0)
			break;
}

/* Empties `finished`, and calls the `done` callback of each change in it. Returns the number of changes. */
static int report(struct pendings *finished)
{
	int count = 0;

	for (struct pending *pending; (pending = STAILQ_FIRST(finished)); count++) {
		STAILQ_REMOVE_HEAD(finished, link);
		free(pending->line);
		pending->done(pending);
	}
	return count;
}

static void *writer_main(void *unused)
{
	struct pendings queue = STAILQ_HEAD_INITIALIZER(queue);
	struct pendings finished = STAILQ_HEAD_INITIALIZER(finished);

	for (int expected = 0;; expected += report(&finished)) {
		pthread_mutex_lock(&mutex);
		if (STAILQ_EMPTY(&queue))
			gather(expected);
		STAILQ_CONCAT(&queue, &inbox);
		arrived = wanted = 0;
		pthread_mutex_unlock(&mutex);
		store_write(&queue, &finished);
		pthread_mutex_lock(&mutex);
		expected = arrived;
		pthread_mutex_unlock(&mutex);
	}
	return unused;
}

/* Runs the thread that compacts the database log, and removes the logs that were migrated. A node with a higher id lets the
 * log grow more first, so only one node compacts, unless that node is down or too slow. */
static void *compactor_main(void *node)
{
	const int id = *(const int *)node;

	for (bool tidy = false;; sleep_ms(COMPACTOR_MS)) {
		tidy = tidy || store_tidy() == 0;
		store_compact(SLACK_BYTES + SLACK_BYTES / 2 * id);
	}
	return NULL;
}

/* Starts two threads: one commits item changes, and the other compacts the database log. `node` points to this node's id.
 * Returns false after a message on failure. */
static bool writer_start(const int *node)
{
	return web_thread(writer_main, NULL) && web_thread(compactor_main, node);
}

#define CHECK_WAIT_MS 1000
#define TEXT_MAX 1000 /* bytes in If-Match */

static void etag_set(struct http_request *request, const struct version *version)
{
	char etag[32];

	snprintf(etag, sizeof(etag), "\"%lld\"", version->number);
	http_set_header(request, "ETag", etag);
}

static void refuse(struct http_request *request, const char *what, enum verdict verdict)
{
	static const struct {
		unsigned status;
		const char *field, *why;
	} refusals[] = {
		[ITEM_MISSING] = {404, NULL, "no item has this id; GET /api/items lists them"},
		[ITEM_EXISTS] = {409, "id", "an item has this id already; use PUT to change it"},
		[ITEM_CHANGED] = {412, NULL, "it has changed since you read it; read it again"},
		[ITEM_FULL] = {507, NULL, "the database is full; delete some items"},
		[ITEM_INVALID] = {500, NULL, "its line in the log is invalid; report this bug"},
	};

	http_error(request, refusals[verdict].status, refusals[verdict].field, "%s: %s", what,
		refusals[verdict].why);
}

/* Each function named *_take returns false after it has replied with an error. */

static bool id_take(struct http_request *request, const char *what, char id[ITEM_ID_SIZE])
{
	if (model_id(http_id(request), id))
		return true;
	refuse(request, what, ITEM_MISSING);
	return false;
}

/* Adds the version numbers in the If-Match header to `line`, the log line of the change. Weak ETags, and ETags that are
 * not version numbers, match no version. */
static bool condition_take(struct http_request *request, const char *what, cJSON *line)
{
	const char *header = http_header(request, "If-Match");
	char copy[TEXT_MAX + 1], *rest = copy;
	cJSON *numbers;

	if (!header)
		return true;
	if (snprintf(copy, sizeof(copy), "%s", header) > TEXT_MAX) {
		http_error(
			request, 400, "If-Match", "%s: If-Match is too long; send one ETag", what);
		return false;
	}
	numbers = allocated(cJSON_AddArrayToObject(line, "if"));
	for (const char *tag; (tag = strsep(&rest, ", \t"));) {
		const bool quoted = *tag == '"';
		const size_t digits = strspn(tag + quoted, "0123456789");

		if (strcmp(tag, "*") == 0) {
			cJSON_DeleteItemFromObject(line, "if");
			break;
		}
		if (digits > 0 && strcmp(tag + quoted + digits, quoted ? "\"" : "") == 0)
			cJSON_AddItemToArray(
				numbers, cJSON_CreateNumber(strtod(tag + quoted, NULL)));
	}
	return true;
}

/* Validates the item fields in the request's body, and adds them to the log line `line`. `id` is NULL for a new
 * item. */
static bool fields_take(struct http_request *request, const char *what, cJSON *line, const char *id)
{
	struct field_error field_error = {0};
	cJSON *fields = model_fields(http_body(request), &field_error);
	const char *sent = model_text(fields, "id");

	cJSON_AddItemToObjectCS(line, "set", fields);
	if (fields && !id && !*model_text(fields, "name"))
		field_error = (struct field_error){"name", "is missing; give the item a name"};
	else if (id && *sent && strcmp(sent, id) != 0)
		field_error = (struct field_error){"id", "cannot change; leave it out"};
	else if (fields && !fields->child)
		field_error = (struct field_error){
			NULL, "has no fields; send the ones that you want to change"};
	if (field_error.why)
		http_error(request, 400, field_error.field, "%s: %s %s", what,
			field_error.field ? field_error.field : "the body", field_error.why);
	return !field_error.why;
}

static cJSON *line_new(const char *op)
{
	cJSON *line = cJSON_CreateObject();

	allocated(cJSON_AddStringToObject(line, "op", op));
	return line;
}

/* An HTTP request whose reply is deferred until its change has been committed. */
struct waiting {
	struct pending pending; /* must be first; committed() casts it to struct waiting */
	struct http_request *request;
	const char *what;
	unsigned status; /* the HTTP status to send on success */
};

static void committed(struct pending *pending)
{
	const struct waiting *waiting = (struct waiting *)pending;
	struct http_request *request = waiting->request;
	char location[64];

	if (pending->version)
		etag_set(request, pending->version);
	if (pending->version && waiting->status == 201) {
		snprintf(location, sizeof(location), "/api/items/%s", pending->version->id);
		http_set_header(request, "Location", location);
	}
	if (pending->err != 0)
		http_mount_error(request, waiting->what, pending->err);
	else if (pending->verdict != ITEM_DONE)
		refuse(request, waiting->what, pending->verdict);
	else if (pending->version)
		http_json_text(request, waiting->status, pending->version->json);
	else
		http_json(request, waiting->status, NULL);
	version_drop(pending->version);
	free(pending);
	http_finish(request);
}

/* Queues `line`, a change to item `id`, for the database log. committed() later sends the reply, which has the HTTP
 * status `status` if the change succeeds. */
static void commit(struct http_request *request, const char *what, cJSON *line, const char *id,
	unsigned status)
{
	struct waiting *waiting = allocated(malloc(sizeof(*waiting)));

	*waiting = (struct waiting){{.done = committed}, request, what, status};
	allocated(cJSON_AddStringToObject(line, "id", id));
	http_defer(request);
	writer_submit(line, &waiting->pending);
}

static void handle_create(struct http_request *request)
{
	const char *what = "cannot create the item";
	cJSON *line = line_new("create");
	char id[ITEM_ID_SIZE];

	if (fields_take(request, what, line, NULL)) {
		if (!model_id(model_text(http_body(request), "id"), id))
			model_new_id(id);
		commit(request, what, line, id, 201);
	}
	cJSON_Delete(line);
}

static void handle_update(struct http_request *request)
{
	const char *what = "cannot update the item";
	cJSON *line = line_new("update");
	char id[ITEM_ID_SIZE];

	if (id_take(request, what, id) && condition_take(request, what, line) &&
		fields_take(request, what, line, id))
		commit(request, what, line, id, 200);
	cJSON_Delete(line);
}

static void handle_delete(struct http_request *request)
{
	const char *what = "cannot delete the item";
	cJSON *line = line_new("delete");
	char id[ITEM_ID_SIZE];

	if (id_take(request, what, id) && condition_take(request, what, line))
		commit(request, what, line, id, 204);
	cJSON_Delete(line);
}

static bool history_take(struct http_request *request, struct versions *history)
{
	const char *what = "cannot read the item";
	char id[ITEM_ID_SIZE];
	int err;

	if (!id_take(request, what, id))
		return false;
	if ((err = store_history(id, history)))
		http_mount_error(request, what, err);
	else if (history->count == 0)
		refuse(request, what, ITEM_MISSING);
	return history->count > 0;
}

static void handle_read(struct http_request *request)
{
	struct versions history = {0};

	if (!history_take(request, &history))
		return;
	etag_set(request, history.at[history.count - 1]);
	http_json_text(request, 200, history.at[history.count - 1]->json);
	versions_clear(&history);
}

static void handle_history(struct http_request *request)
{
	struct versions history = {0};
	cJSON *reply, *list;

	if (!history_take(request, &history))
		return;
	reply = cJSON_CreateObject();
	list = allocated(cJSON_AddArrayToObject(reply, "versions"));
	for (size_t i = 0; i < history.count; i++)
		cJSON_AddItemToArray(list, allocated(cJSON_CreateRaw(history.at[i]->json)));
	versions_clear(&history);
	http_json(request, 200, reply);
}

static void replication_reply(struct http_request *request, const long long numbers[WEB_NODES])
{
	cJSON *reply = cJSON_CreateObject();
	cJSON *nodes = allocated(cJSON_AddArrayToObject(reply, "nodes"));
	bool same = true;

	for (int id = 0; id < WEB_NODES; id++) {
		cJSON *node = allocated(cJSON_CreateObject());

		cJSON_AddNumberToObject(node, "id", id);
		cJSON_AddItemToObject(node, "version",
			numbers[id] ? cJSON_CreateNumber((double)numbers[id]) : cJSON_CreateNull());
		cJSON_AddItemToArray(nodes, node);
		same &= numbers[id] == numbers[0];
	}
	cJSON_AddBoolToObject(reply, "replicated", same);
	http_json(request, 200, reply);
}

static void handle_replication(struct http_request *request)
{
	const char *what = "cannot check the item";
	const struct web_options *options = http_options(request);
	struct versions history = {0};
	char id[ITEM_ID_SIZE], path[64];
	long long numbers[WEB_NODES];
	cJSON *items[WEB_NODES];
	bool found = false;
	int err;

	if (!id_take(request, what, id))
		return;
	snprintf(path, sizeof(path), "/api/items/%s", id);
	peers_get(options, path, CHECK_WAIT_MS, items);
	if ((err = store_history(id, &history)) == 0 && history.count > 0)
		items[options->node_id] = cJSON_Parse(history.at[history.count - 1]->json);
	versions_clear(&history);
	for (int node = 0; node < WEB_NODES; node++) {
		numbers[node] = model_count(items[node], "version");
		found |= numbers[node] > 0;
		cJSON_Delete(items[node]);
	}
	if (found)
		replication_reply(request, numbers);
	else if (err != 0)
		http_mount_error(request, what, err);
	else
		refuse(request, what, ITEM_MISSING);
}

static bool items_start(const struct web_options *options)
{
	store_init(options->mount);
	if (curl_global_init(CURL_GLOBAL_DEFAULT) == CURLE_OK)
		return scribe_start(options) && writer_start(&options->node_id) &&
			news_start(options);
	fputs("cannot serve items: libcurl does not start; check its installation\n", stderr);
	return false;
}

static const struct http_route routes[] = {
	{.method = "GET", .path = "/api/items", .role = ROLE_VIEWER, .handle = listing_page},
	{.method = "POST",
		.path = "/api/items",
		.role = ROLE_OPERATOR,
		.handle = handle_create,
		.prompt = true},
	{.method = "GET", .path = "/api/items/:id", .role = ROLE_VIEWER, .handle = handle_read},
	{.method = "PUT",
		.path = "/api/items/:id",
		.role = ROLE_OPERATOR,
		.handle = handle_update,
		.prompt = true},
	{.method = "DELETE",
		.path = "/api/items/:id",
		.role = ROLE_OPERATOR,
		.handle = handle_delete,
		.prompt = true},
	{.method = "GET",
		.path = "/api/items/:id/history",
		.role = ROLE_VIEWER,
		.handle = handle_history},
	{.method = "GET",
		.path = "/api/items/:id/replication",
		.role = ROLE_VIEWER,
		.handle = handle_replication},
	{.method = "GET", .path = POSITIONS_PATH, .role = ROLE_VIEWER, .handle = listing_positions},
	{0},
};

const struct http_module items_module = {routes, items_start};
