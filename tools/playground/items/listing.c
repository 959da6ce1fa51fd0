/* See listing.h. Functions named *_take return false after they have replied with an error. */
#include "listing.h"

#include <limits.h>
#include <string.h>

#include "memory.h"
#include "peers.h"
#include "shard.h"
#include "unicode.h"

#define LIST_WAIT_MS 250 /* a paused node delays each list by this much */
#define TEXT_MAX 1000    /* bytes in a search */

void listing_positions(struct http_request *request)
{
	double positions[ITEM_SHARDS];

	for (int shard = 0; shard < ITEM_SHARDS; shard++) {
		long long seq;
		const int err = shard_position(shard, &seq);

		if (err != 0) {
			http_mount_error(request, "cannot read the items", err);
			return;
		}
		positions[shard] = (double)seq;
	}
	http_json(request, 200, cJSON_CreateDoubleArray(positions, ITEM_SHARDS));
}

static bool text_take(struct http_request *request, const char *name, wchar_t **folded)
{
	const char *text = http_query(request, name);

	if (text && strlen(text) > TEXT_MAX) {
		http_error(request, 400, name,
			"cannot search: %s is too long; use at most %d bytes", name, TEXT_MAX);
		return false;
	}
	*folded = unicode_fold(text ? text : "");
	return true;
}

static bool matches_take(struct http_request *request, struct versions *found)
{
	const char *status = http_query(request, "status");
	struct query query = {0};
	bool valid;
	int err = 0;

	if (status && *status && !(query.status = model_status(status))) {
		http_error(request, 400, "status",
			"cannot search: status is unknown; use Draft, Active or Archived");
		return false;
	}
	valid = text_take(request, "q", &query.words) && text_take(request, "name", &query.name);
	for (int shard = 0; valid && err == 0 && shard < ITEM_SHARDS; shard++)
		err = shard_search(shard, &query, found);
	if (err != 0)
		http_mount_error(request, "cannot list the items", err);
	free(query.words);
	free(query.name);
	return valid && err == 0;
}

static int newest_first(const void *left, const void *right)
{
	const struct version *a = *(struct version *const *)left;
	const struct version *b = *(struct version *const *)right;
	const int order = strcmp(b->created, a->created);

	return order ? order : strcmp(a->id, b->id);
}

/* Adds a page of `found` to `list`. An item is replicated once all peers have read past its line. */
static void page_add(const struct web_options *options, cJSON *list, struct versions *found,
	size_t offset, size_t limit)
{
	cJSON *positions[WEB_NODES];

	if (offset >= found->count)
		return;
	qsort(found->at, found->count, sizeof(*found->at), newest_first);
	peers_get(options, POSITIONS_PATH, LIST_WAIT_MS, positions);
	for (size_t i = offset; i < found->count && i < offset + limit; i++) {
		const struct version *version = found->at[i];
		cJSON *item = allocated(cJSON_Parse(version->json));
		int copies = 1;

		for (int node = 0; node < WEB_NODES; node++) {
			const cJSON *seq =
				cJSON_GetArrayItem(positions[node], shard_of(version->id));

			copies += cJSON_GetNumberValue(seq) >= (double)version->seq;
		}
		cJSON_AddBoolToObject(item, "replicated", copies == WEB_NODES);
		cJSON_AddItemToArray(list, item);
	}
	for (int node = 0; node < WEB_NODES; node++)
		cJSON_Delete(positions[node]);
}

void listing_page(struct http_request *request)
{
	struct versions found = {0};
	long long limit = 50, offset = 0;

	if (http_query_number(request, "limit", 1, 1000, &limit) &&
		http_query_number(request, "offset", 0, INT_MAX, &offset) &&
		matches_take(request, &found)) {
		cJSON *reply = cJSON_CreateObject();

		page_add(http_options(request), allocated(cJSON_AddArrayToObject(reply, "items")),
			&found, (size_t)offset, (size_t)limit);
		cJSON_AddNumberToObject(reply, "total", (double)found.count);
		cJSON_AddNumberToObject(reply, "limit", (double)limit);
		cJSON_AddNumberToObject(reply, "offset", (double)offset);
		http_json(request, 200, reply);
	}
	versions_clear(&found);
}
