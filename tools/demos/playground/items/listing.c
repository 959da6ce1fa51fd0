/* See listing.h. When a function named *_take returns false, it has already sent an HTTP error reply. */
#include "listing.h"

#include <limits.h>
#include <string.h>
#include <sys/param.h>

#include "memory.h"
#include "peers.h"
#include "store.h"
#include "unicode.h"

#define TEXT_MAX 1000 /* bytes in a search */

void listing_positions(struct http_request *request)
{
	long long seq;
	const int err = store_position(&seq, NULL);

	if (err != 0)
		http_mount_error(request, "cannot read the items", err);
	else
		http_json(request, 200, cJSON_CreateDoubleArray(&(double){(double)seq}, 1));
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
	struct query query = {.without = http_query(request, "without")};
	bool valid;
	int err = 0;

	if (status && *status && !(query.status = model_status(status))) {
		http_error(request, 400, "status",
			"cannot search: status is unknown; use Draft, Active or Archived");
		return false;
	}
	valid = text_take(request, "q", &query.words) && text_take(request, "name", &query.name);
	if (valid && (err = store_search(&query, found)) != 0)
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

/* Sorts `found`, newest first, and adds up to `limit` items from `offset` on to `list`. An item is marked as replicated
 * if all other nodes have applied its latest change. */
static void page_add(const struct web_options *options, cJSON *list, struct versions *found,
	size_t offset, size_t limit)
{
	long long everywhere = 0;

	if (offset >= found->count)
		return;
	qsort(found->at, found->count, sizeof(*found->at), newest_first);
	for (size_t i = offset; i < found->count && i < offset + limit; i++)
		everywhere = MAX(everywhere, found->at[i]->seq);
	everywhere = peers_position(options, everywhere);
	for (size_t i = offset; i < found->count && i < offset + limit; i++) {
		cJSON *item = allocated(cJSON_Parse(found->at[i]->json));

		cJSON_AddBoolToObject(item, "replicated", found->at[i]->seq <= everywhere);
		cJSON_AddItemToArray(list, item);
	}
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
