/* See table.h. */
#include "table.h"

#include <search.h>
#include <string.h>
#include <sys/param.h>

#include "memory.h"

/* Like TABLE_ROOM, these constants decide which logged changes fit in the table, so changing them changes the meaning
 * of existing database logs. */
#define HISTORY_MAX 10
#define LINE_OVERHEAD 40

struct item {
	char id[ITEM_ID_SIZE]; /* first, so that an item is its own key */
	size_t slot;           /* in the index */
	struct versions history;
};

static int id_compare(const void *a, const void *b)
{
	return strcmp(a, b);
}

static struct item *item_find(const struct table *table, const char *id)
{
	void *const *node = tfind(id, &table->items, id_compare);

	return node ? *node : NULL;
}

static const struct version *item_latest(const struct item *item)
{
	return item->history.at[item->history.count - 1];
}

static void item_free(void *item)
{
	versions_clear(&((struct item *)item)->history);
	free(item);
}

static size_t cost_of(const struct version *version)
{
	return version->len + LINE_OVERHEAD;
}

static void item_drop_oldest(struct table *table, struct item *item)
{
	struct versions *history = &item->history;

	table->bytes -= cost_of(history->at[0]);
	version_drop(history->at[0]);
	memmove(history->at, history->at + 1, --history->count * sizeof(*history->at));
}

/* Stores `version` as the latest version of its item, and consumes the caller's reference. If the table is full, drops
 * the item's oldest versions to make room. Returns ITEM_FULL if even that is not enough. */
static enum verdict item_store(struct table *table, struct version *version)
{
	struct item *item = item_find(table, version->id);
	size_t least = table->bytes + cost_of(version);

	for (size_t i = 0; item && i < item->history.count && least > table->room; i++)
		least -= cost_of(item->history.at[i]);
	if (least > table->room) {
		version_drop(version);
		return ITEM_FULL;
	}
	if (!item) {
		item = allocated(calloc(1, sizeof(*item)));
		strcpy(item->id, version->id);
		item->slot = index_slot(&table->index);
		allocated(tsearch(item, &table->items, id_compare));
	}
	versions_add(&item->history, version);
	index_set(&table->index, item->slot, version);
	table->bytes += cost_of(version);
	while (item->history.count > HISTORY_MAX || table->bytes > table->room)
		item_drop_oldest(table, item);
	if (version->seq > table->seq)
		table->seq = version->seq;
	version_drop(version);
	return ITEM_DONE;
}

static void change_note(struct table *table, const char *op, const char *id, long long number)
{
	struct change *change = &table->recent[table->seq % TABLE_RECENT];

	*change = (struct change){.seq = table->seq, .number = number, .op = op};
	strcpy(change->id, id);
}

/* Stores `old` with the changes of `line` as version `number`. `old` is NULL for a new item. */
static enum verdict item_edit(struct table *table, const char *id, const struct version *old,
	const cJSON *line, long long number)
{
	struct version head = {.number = number, .seq = table->seq + 1};
	const char *own = model_text(line, "at"), *at = *own ? own : table->at;
	enum verdict verdict;

	if (number > ITEM_COUNT_MAX)
		return ITEM_FULL;
	strcpy(head.id, id);
	version_time(head.created, old ? old->created : at);
	version_time(head.updated, old && strcmp(old->updated, at) > 0 ? old->updated : at);
	verdict = item_store(table, version_new(&head, cJSON_GetObjectItem(line, "set"), old));
	if (verdict == ITEM_DONE)
		change_note(table, old ? "update" : "create", id, number);
	return verdict;
}

/* Stores a version from a snapshot. */
static enum verdict item_restore(
	struct table *table, const char *id, const cJSON *json, long long seq)
{
	struct version head = {.number = model_count(json, "version"), .seq = seq};

	strcpy(head.id, id);
	version_time(head.created, model_text(json, "created_at"));
	version_time(head.updated, model_text(json, "updated_at"));
	return item_store(table, version_new(&head, json, NULL));
}

static enum verdict item_delete(struct table *table, struct item *item)
{
	if (item_latest(item)->number > table->floor)
		table->floor = item_latest(item)->number;
	index_set(&table->index, item->slot, NULL);
	while (item->history.count > 0)
		item_drop_oldest(table, item);
	tdelete(item, &table->items, id_compare);
	table->seq++;
	change_note(table, "delete", item->id, 0);
	item_free(item);
	return ITEM_DONE;
}

static bool condition_holds(const cJSON *numbers, const struct item *item)
{
	for (const cJSON *at = numbers ? numbers->child : NULL; at; at = at->next)
		if (at->valuedouble == (double)item_latest(item)->number)
			return true;
	return !numbers;
}

static enum verdict change_apply(
	struct table *table, const cJSON *line, const char *op, const char *id)
{
	struct item *item = item_find(table, id);

	if (table->seq == ITEM_COUNT_MAX) /* a snapshot could not store a higher seq */
		return ITEM_FULL;
	if (strcmp(op, "create") == 0) {
		/* An id that the client chose may be that of a deleted item. The new item's versions therefore start
		 * above `floor`, so that the deleted item's ETags do not match again. */
		const bool chosen = cJSON_HasObjectItem(cJSON_GetObjectItem(line, "set"), "id");

		if (item)
			return ITEM_EXISTS;
		return item_edit(table, id, NULL, line, chosen ? table->floor + 1 : 1);
	}
	if (!item)
		return ITEM_MISSING;
	if (!condition_holds(cJSON_GetObjectItem(line, "if"), item))
		return ITEM_CHANGED;
	if (strcmp(op, "update") == 0)
		return item_edit(table, id, item_latest(item), line, item_latest(item)->number + 1);
	return strcmp(op, "delete") == 0 ? item_delete(table, item) : ITEM_INVALID;
}

enum verdict table_apply(struct table *table, const cJSON *line)
{
	const char *op = model_text(line, "op");
	const cJSON *kept = strcmp(op, "keep") == 0 ? cJSON_GetObjectItem(line, "item") : NULL;
	char id[ITEM_ID_SIZE];

	if (strcmp(op, "batch") == 0 || strcmp(op, "start") == 0) {
		version_time(table->at, model_text(line, "at"));
		table->seq = MAX(table->seq, model_count(line, "seq"));
		table->floor = MAX(table->floor, model_count(line, "floor"));
		return ITEM_DONE;
	}
	if (!model_id(model_text(kept ? kept : line, "id"), id))
		return ITEM_INVALID;
	return kept ? item_restore(table, id, kept, model_count(line, "seq"))
		    : change_apply(table, line, op, id);
}

const struct versions *table_find(const struct table *table, const char *id)
{
	const struct item *item = item_find(table, id);

	return item ? &item->history : NULL;
}

static void item_print(const void *node, VISIT visit, void *out)
{
	const struct item *item = *(void *const *)node;

	for (size_t i = 0; (visit == postorder || visit == leaf) && i < item->history.count; i++) {
		text_put(out, "{\"op\":\"keep\",\"seq\":");
		text_u64(out, (uint64_t)item->history.at[i]->seq);
		text_put(out, ",\"item\":");
		text_put(out, item->history.at[i]->json);
		text_put(out, "}\n");
	}
}

void table_snapshot(const struct table *table, struct text *out)
{
	text_put(out, "{\"op\":\"start\",\"seq\":");
	text_u64(out, (uint64_t)table->seq);
	text_put(out, ",\"floor\":");
	text_u64(out, (uint64_t)table->floor);
	text_printf(out, ",\"at\":\"%s\"}\n", table->at);
	twalk_r(table->items, item_print, out);
}

void table_clear(struct table *table)
{
	index_clear(&table->index);
	tdestroy(table->items, item_free);
	table->items = NULL;
	table->seq = table->floor = 0;
	table->bytes = 0;
	*table->at = '\0';
}
