/* See files.h. */
#include "files.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <syslog.h>

#include "core/rules/change.h"
#include "core/state/node.h"
#include "fs/store/contents.h"
#include "fs/system/message.h"
#include "removed.h"

#define FILES_FORMAT 2 /* a program with an older format mistakes lines about files for damage */
#define UNSEEN (1ULL << 20) /* more than the changes between two lines */

/* Contents that are missing or cut. */
struct loss {
	unsigned count;
	char path[PATH_ROOM]; /* of the first */
	uint64_t has, had;    /* its bytes, now and by the log */
};

static void loss_add(struct loss *loss, const struct node *node, uint64_t has)
{
	const struct entry *entry = container_of(node->names.next, struct entry, same);

	if (node_is_nameless(node) || loss->count++ > 0)
		return;
	node_path(entry->folder, entry->name, loss->path);
	loss->has = has;
	loss->had = node->size;
}

/* Compares a file with its contents on the disk. */
static void contents_compare(
	struct host *host, const struct node *node, bool unseen, struct loss *loss)
{
	struct change change = {.node = node->number, .version = node->version + UNSEEN};
	struct event event = {.kind = EVENT_WRITE, .change = &change};

	if (!contents_look(host->contents, journal_directory(&host->journal), node->number,
		    &change.size, &change.mtime_ns))
		change.mtime_ns = node->mtime_ns;
	if (change.size < node->size)
		loss_add(loss, node, change.size);
	else if (!unseen ||
		(change.size == node->size && change.mtime_ns <= node->ctime_ns + 1000000))
		return;
	host_step(host, &event);
}

void files_compare(struct host *host, bool unseen)
{
	const struct engine *engine = host->engine;
	struct loss loss = {0};

	for (const struct node *node = NULL;
		(node = node_after(engine, node ? node->number : NODE_FILES));)
		if (node->type != NODE_FOLDER)
			contents_compare(host, node, unseen, &loss);
	if (loss.count == 0)
		return;
	struct record *record = journal_record(&host->journal, host->fx, RECORD_CORRUPT_BREAK);

	record->count = loss.count;
	snprintf(record->detail, sizeof(record->detail), "contents of %.100s", loss.path);
	message(LOG_WARNING,
		"the contents of %u file%s in %s are missing or cut, the first of them %s: "
		"%" PRIu64 " of %" PRIu64 " bytes are left",
		loss.count, loss.count == 1 ? "" : "s", host->journal.disk.path, loss.path,
		loss.has, loss.had);
}

static bool node_stays(const void *context, uint64_t number)
{
	const struct host *host = context;

	return node_find(host->engine, number) || removed_find(host, number & ~REMOVED_COPY);
}

void files_clean(struct host *host)
{
	const struct journal *journal = &host->journal;
	const struct recovery *found = &journal->found;
	const bool lost = found->damaged || found->format < FILES_FORMAT;
	const unsigned kept = contents_clean(host->contents, journal_directory(journal),
		node_next(host->engine), lost, node_stays, host);

	if (kept)
		message(LOG_WARNING,
			"%u files were named only in lost lines of the log: their contents are "
			"saved as %s/contents/set-aside.*",
			kept, journal->disk.path);
}

void files_sweep(struct host *host)
{
	if (journal_sync(&host->journal) == 0)
		contents_sweep(host->contents, journal_directory(&host->journal));
}

int files_store(
	struct host *host, const struct node *node, const char *data, size_t len, uint64_t offset)
{
	const int state = journal_directory(&host->journal);
	int err =
		contents_write(host->contents, state, node->number, node->size, data, len, offset);

	if (err != ENOSPC)
		return err;
	removed_trim(host, true);
	if (host->contents->n_buried > 0)
		files_sweep(host);
	return contents_write(host->contents, state, node->number, node->size, data, len, offset);
}

uint64_t files_above(const struct host *host, const struct host *other)
{
	const uint64_t ours = node_next(host->engine), theirs = node_next(other->engine);

	return 1 + (ours > theirs ? ours : theirs);
}

/* Returns the record that gives this name to a file of another host. The file is created, or gets another name if it is
 * here already. */
static struct record name_record(const struct engine *engine, const struct entry *entry,
	const struct node *folder, uint64_t number)
{
	struct record record = record_new(RECORD_LINK, 0);

	if (!node_find(engine, number))
		node_record(entry->node, &record);
	record.change.node = number;
	record.change.at.folder = folder->number;
	strcpy(record.change.at.name, entry->name);
	return record;
}

/* Adds one name. A folder of the other host has no use for its `version`, which holds the number of the same folder here. */
static int entry_join(struct engine *engine, const struct entry *entry, uint64_t raise,
	struct files_joined *joined)
{
	const struct node *folder = node_find(engine, entry->folder->version);
	const struct entry *there = folder ? entry_find(folder, entry->name) : NULL;
	struct node *node = entry->node;
	const bool both = there && node->type == NODE_FOLDER && there->node->type == NODE_FOLDER;
	struct record record;
	int err = OK;

	if (both) {
		node->version = there->node->number;
	} else if (!folder || there) {
		joined->left++;
	} else {
		record = name_record(engine, entry, folder, node->number + raise);
		err = engine_replay(engine, &record);
		joined->taken += err == OK;
		if (node->type == NODE_FOLDER)
			node->version = record.change.node;
	}
	return err;
}

int files_join(struct host *host, struct host *other, uint64_t raise, struct files_joined *joined)
{
	int err = OK;

	for (uint64_t root = NODE_RUN; root <= NODE_FILES; root++) {
		struct node *folder = node_find(other->engine, root);
		const struct entry *entry = NULL;

		folder->version = root;
		while (err == OK && (entry = entry_after(folder, entry)))
			err = entry_join(host->engine, entry, raise, joined);
		folder->version = 0;
	}
	return err;
}
