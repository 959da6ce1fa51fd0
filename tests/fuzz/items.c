/* Fuzzes the playground's log of items. A line that fails must change nothing. A node must get the same table whether it
 * reads the log at once, reads it while it grows, or begins with a snapshot. A search must find every item by its name. */
#include <sys/mman.h>
#include <sys/param.h>
#include <unistd.h>

#include "fuzz.h"
#include "tools/demos/playground/items/logfile.h"
#include "tools/demos/playground/items/scratch.h"
#include "tools/demos/playground/items/table.h"
#include "tools/demos/playground/items/unicode.h"

#define ROOM 3072 /* so that an input can fill the table */

struct reader {
	struct logfile log;
	struct table table;
	struct text verdicts;
	bool wary; /* it checks the lines that fail */
};

static struct text snapshot_of(const struct table *table)
{
	struct text snapshot = {0};

	table_snapshot(table, &snapshot);
	return snapshot;
}

static void snapshot_check(const struct table *table, const struct text *expected)
{
	struct text snapshot = snapshot_of(table);

	fuzz_same(&snapshot, expected);
	text_finish(&snapshot);
}

static void line_apply(void *context, const char *line, const cJSON *json)
{
	struct reader *reader = context;
	struct text before = reader->wary ? snapshot_of(&reader->table) : (struct text){0};
	const size_t bytes = reader->table.bytes;
	const enum verdict verdict = table_apply(&reader->table, json);

	fuzz_tell("%d: %s", verdict, line);
	text_u64(&reader->verdicts, verdict);
	CHECK(reader->table.bytes <= ROOM &&
		(verdict == ITEM_DONE || reader->table.bytes == bytes));
	if (reader->wary && verdict != ITEM_DONE)
		snapshot_check(&reader->table, &before);
	text_finish(&before);
}

/* Reads a log that grows by `step` bytes at a time. */
static void log_read(struct reader *reader, const char *data, size_t size, size_t step)
{
	logfile_init(&reader->log, "", "");
	reader->log.fd = memfd_create("log", MFD_CLOEXEC);
	reader->table.room = ROOM;
	for (size_t at = 0; at < size; at += step) {
		CHECK(logfile_append(&reader->log, data + at, MIN(step, size - at)) == 0);
		CHECK(logfile_read(&reader->log, line_apply, reader) == 0);
	}
	close(reader->log.fd);
}

static void reader_finish(struct reader *reader)
{
	table_clear(&reader->table);
	text_finish(&reader->verdicts);
}

static void search_check(struct table *table, const struct version *version)
{
	cJSON *item = cJSON_Parse(version->json);
	wchar_t *name = unicode_fold(model_text(item, "name"));
	const struct query query = {
		.words = name, .name = name, .status = model_status(model_text(item, "status"))};
	const struct versions *history = table_find(table, version->id);
	struct versions found = {0};
	size_t hits = 0;

	CHECK(item && history && history->at[history->count - 1] == version);
	index_search(&table->index, &query, &found);
	for (size_t i = 0; i < found.count; i++)
		hits += found.at[i] == version;
	CHECK(hits == 1);
	versions_clear(&found);
	free(name);
	cJSON_Delete(item);
}

static void table_check(struct table *table)
{
	struct text snapshot = snapshot_of(table);
	struct reader later = {0};
	struct versions all = {0};

	log_read(&later, snapshot.data, snapshot.len, snapshot.len);
	snapshot_check(&later.table, &snapshot);
	CHECK(later.table.bytes == table->bytes);
	index_search(&table->index, &(struct query){.words = L"", .name = L""}, &all);
	for (size_t i = 0; i < all.count; i++)
		search_check(table, all.at[i]);
	versions_clear(&all);
	reader_finish(&later);
	text_finish(&snapshot);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct reader whole = {.wary = true}, growing = {0};

	scratch_init();
	log_read(&whole, (const char *)data, size, size);
	log_read(&growing, (const char *)data, size, 1 + size / 64 + size % 61);
	struct text snapshot = snapshot_of(&whole.table);

	snapshot_check(&growing.table, &snapshot);
	fuzz_same(&whole.verdicts, &growing.verdicts);
	CHECK(whole.log.offset == growing.log.offset && whole.log.weight == growing.log.weight);
	CHECK(strcmp(whole.log.successor, growing.log.successor) == 0);
	table_check(&whole.table);
	text_finish(&snapshot);
	reader_finish(&whole);
	reader_finish(&growing);
	return 0;
}
