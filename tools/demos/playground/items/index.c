/* See index.h. Indexing is lazy: a write only marks the item as changed, and the next search indexes the marked items. */
#include "index.h"

#include <stdint.h>
#include <string.h>

#include "core/base/fnv.h"
#include "memory.h"
#include "unicode.h"

#define SLOTS 64
#define ROWS 1024
#define GRAM 3

enum { NAME, DESCRIPTION, ID, TEXTS };

struct index_entry {
	struct version *version;
	wchar_t *texts[TEXTS];
	const char *status;
};

/* A group of SLOTS index entries. Each bitmap has one bit for each entry. A row marks the entries that have a trigram,
 * name or status whose hash selects that row. */
struct index_block {
	uint64_t used, changed, rows[ROWS];
	struct index_entry entries[SLOTS];
};

static size_t row_of(const void *key, size_t size)
{
	const uint64_t hash = fnv_add_bytes(FNV_START, key, size);

	return (hash ^ hash >> 32) % ROWS;
}

static size_t row_of_text(const wchar_t *text, size_t len)
{
	return row_of(text, len * sizeof(*text));
}

size_t index_slot(struct index *index)
{
	for (size_t i = 0; i < index->count; i++)
		if (~index->blocks[i].used)
			return i * SLOTS + (size_t)__builtin_ctzll(~index->blocks[i].used);
	index->blocks =
		allocated(reallocarray(index->blocks, index->count + 1, sizeof(*index->blocks)));
	index->blocks[index->count] = (struct index_block){0};
	return index->count++ * SLOTS;
}

void index_set(struct index *index, size_t slot, struct version *version)
{
	struct index_block *block = &index->blocks[slot / SLOTS];
	struct index_entry *entry = &block->entries[slot % SLOTS];
	const uint64_t bit = 1ULL << (slot % SLOTS);

	for (int i = 0; i < TEXTS; i++)
		free(entry->texts[i]);
	*entry = (struct index_entry){.version = version};
	block->used = version ? block->used | bit : block->used & ~bit;
	block->changed |= bit;
}

static void entry_index(struct index_block *block, int slot)
{
	static const char *const fields[TEXTS] = {"name", "description", "id"};
	struct index_entry *entry = &block->entries[slot];
	cJSON *item = allocated(cJSON_Parse(entry->version->json));
	const uint64_t bit = 1ULL << slot;

	for (int i = 0; i < TEXTS; i++) {
		const wchar_t *text = entry->texts[i] = unicode_fold(model_text(item, fields[i]));

		for (size_t at = 0, len = wcslen(text); at + GRAM <= len; at++)
			block->rows[row_of_text(text + at, GRAM)] |= bit;
	}
	block->rows[row_of_text(entry->texts[NAME], wcslen(entry->texts[NAME]))] |= bit;
	if ((entry->status = model_status(model_text(item, "status"))))
		block->rows[row_of(entry->status, strlen(entry->status))] |= bit;
	cJSON_Delete(item);
}

static void block_refresh(struct index_block *block)
{
	for (size_t row = 0; row < ROWS; row++)
		block->rows[row] &= ~block->changed;
	for (uint64_t bits = block->changed & block->used; bits; bits &= bits - 1)
		entry_index(block, __builtin_ctzll(bits));
	block->changed = 0;
}

static uint64_t block_candidates(const struct index_block *block, const struct query *query)
{
	uint64_t bits = block->used;

	if (query->status)
		bits &= block->rows[row_of(query->status, strlen(query->status))];
	if (*query->name)
		bits &= block->rows[row_of_text(query->name, wcslen(query->name))];
	for (const wchar_t *at = query->words; bits && *at; at++)
		if (wcscspn(at, L" ") >= GRAM)
			bits &= block->rows[row_of_text(at, GRAM)];
	return bits;
}

/* Returns true if `word` occurs in the entry's name, description or id. The id is searched only for words of 8 or more
 * characters, since "1" or "bad" occur in many ids by chance. */
static bool entry_has(const struct index_entry *entry, const wchar_t *word, size_t len)
{
	for (int i = 0; i < (len >= 8 ? TEXTS : ID); i++)
		for (const wchar_t *at = entry->texts[i]; (at = wcschr(at, *word)); at++)
			if (wcsncmp(at, word, len) == 0)
				return true;
	return false;
}

static bool entry_matches(const struct index_entry *entry, const struct query *query)
{
	for (const wchar_t *word = query->words; *(word += wcsspn(word, L" "));) {
		const size_t len = wcscspn(word, L" ");

		if (!entry_has(entry, word, len))
			return false;
		word += len;
	}
	if (query->without && *query->without && strcasestr(entry->version->id, query->without))
		return false;
	return (!query->status || query->status == entry->status) &&
		(!*query->name || wcscmp(query->name, entry->texts[NAME]) == 0);
}

void index_search(struct index *index, const struct query *query, struct versions *found)
{
	for (size_t i = 0; i < index->count; i++) {
		struct index_block *block = &index->blocks[i];

		if (block->changed && (*query->words || *query->name || query->status))
			block_refresh(block);
		for (uint64_t bits = block_candidates(block, query); bits; bits &= bits - 1) {
			const struct index_entry *entry = &block->entries[__builtin_ctzll(bits)];

			if (entry_matches(entry, query))
				versions_add(found, entry->version);
		}
	}
}

void index_clear(struct index *index)
{
	for (size_t slot = 0; slot < index->count * SLOTS; slot++)
		index_set(index, slot, NULL);
	free(index->blocks);
	*index = (struct index){0};
}
