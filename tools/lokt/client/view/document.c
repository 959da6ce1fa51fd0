/* See document.h. */
#include "document.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "base/json.h"
#include "base/str.h"

struct block {
	struct block *next;
	max_align_t data[];
};

struct document {
	cJSON *json;
	struct block *blocks;
	struct document *adopted, *sibling;
	bool failed;        /* an allocation has failed */
	max_align_t view[]; /* the struct that the caller gets */
};

static struct document *document_of(void *view)
{
	return (void *)((char *)view - offsetof(struct document, view));
}

void *document_alloc(struct document *document, size_t size)
{
	struct block *block = calloc(1, sizeof(*block) + size);

	document->failed |= !block;
	if (!block)
		return nullptr;
	block->next = document->blocks;
	document->blocks = block;
	return block->data;
}

void document_adopt(struct document *document, void *view)
{
	if (!view)
		return;
	document_of(view)->sibling = document->adopted;
	document->adopted = document_of(view);
}

void view_free(void *view)
{
	if (!view)
		return;
	struct document *document = document_of(view);

	for (struct document *each = document->adopted, *next; each; each = next) {
		next = each->sibling;
		view_free(each->view);
	}
	for (struct block *block = document->blocks, *next; block; block = next) {
		next = block->next;
		free(block);
	}
	cJSON_Delete(document->json);
	free(document);
}

void *document_decode(cJSON *json, size_t size, filler *fill)
{
	if (!json)
		return nullptr;
	struct document *document = calloc(1, sizeof(*document) + size);

	if (!document) {
		cJSON_Delete(json);
		return nullptr;
	}
	document->json = json;
	fill(document->view, json, document);
	if (!document->failed)
		return document->view;
	view_free(document->view);
	errno = ENOMEM;
	return nullptr;
}

void *list_decode(const cJSON *array, size_t size, filler *fill, struct document *document)
{
	if (!array || !array->child)
		return nullptr;
	char *const first = document_alloc(document, size * (size_t)cJSON_GetArraySize(array));
	char *item = first;

	for (cJSON *json = array->child; first && json; json = json->next, item += size) {
		void *const next = json->next ? item + size : nullptr;

		fill(item, json, document);
		memcpy(item, &next, sizeof(next));
	}
	return first;
}

void *object_decode(cJSON *json, size_t size, filler *fill, struct document *document)
{
	void *item = cJSON_IsObject(json) ? document_alloc(document, size) : nullptr;

	if (item)
		fill(item, json, document);
	return item;
}

int view_count(const void *first)
{
	int count = 0;

	for (const void *item = first; item; memcpy(&item, item, sizeof(void *)))
		count++;
	return count;
}

static int item_compare(const void *a, const void *b, void *name_offset)
{
	const size_t at = *(const size_t *)name_offset;

	return strverscmp(
		*(const char **)(*(char *const *)a + at), *(const char **)(*(char *const *)b + at));
}

void *view_sort_at(void *first, size_t name_offset)
{
	const size_t count = (size_t)view_count(first);
	void **items = memory_require(calloc(count + 1, sizeof(*items)));

	for (size_t i = 0; first; memcpy(&first, first, sizeof(void *)))
		items[i++] = first;
	qsort_r(items, count, sizeof(*items), item_compare, &name_offset);
	for (size_t i = 0; i < count; i++)
		memcpy(items[i], &items[i + 1], sizeof(*items));
	first = items[0];
	free(items);
	return first;
}
