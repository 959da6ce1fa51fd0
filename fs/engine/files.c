/* See files.h. */
#include "files.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <syslog.h>

#include "core/state/node.h"
#include "fs/store/contents.h"
#include "fs/store/state_file.h"
#include "fs/system/message.h"
#include "fs/system/fuse/wire.h"
#include "removed.h"

/* The oldest format of the log that has files. An older program mistakes lines about files for damage. */
#define FILES_FORMAT 2
/* Added to a file's version if its contents on the disk differ from the log. It exceeds the number of changes that a
 * file can have between two log lines. */
#define UNSEEN (1ULL << 20)

/* Counts the files whose contents are missing or truncated, and describes the first of them for the warning. */
struct contents_loss {
	unsigned count;
	char path[PATH_ROOM]; /* of the first such file */
	uint64_t has, had;    /* its size on the disk, and according to the log */
};

static void loss_add(struct contents_loss *loss, const struct node *node, uint64_t has)
{
	const struct dentry *entry = container_of(node->names.next, struct dentry, same);

	if (node_is_nameless(node) || loss->count++ > 0)
		return;
	node_path(entry->folder, entry->name, loss->path);
	loss->has = has;
	loss->had = node->size;
}

/* Returns true if `ns` is more than a millisecond after `logged_ns`. It subtracts, since adding to a huge
 * `logged_ns` would overflow. */
static bool is_later(int64_t ns, int64_t logged_ns)
{
	return ns > logged_ns && (uint64_t)ns - (uint64_t)logged_ns > 1000000;
}

/* Updates a file in the engine if its contents on the disk are too short, and counts that in `loss`. If `unseen` is
 * true, also updates the file if its contents are longer or newer than the engine says. */
static void contents_compare(
	struct host *host, const struct node *node, bool unseen, struct contents_loss *loss)
{
	struct change change = {.node = node->number, .version = node->version + UNSEEN};
	struct event event = {.kind = EVENT_WRITE, .change = &change};

	if (!contents_look(host->contents, journal_directory(&host->journal), node->number,
		    &change.size, &change.mtime_ns)) {
		if (file_unreadable(errno)) /* the file keeps its size, and readers get an error */
			return;
		change.mtime_ns = node->mtime_ns;
	}
	if (change.size < node->size)
		loss_add(loss, node, change.size);
	else if (!unseen ||
		(change.size == node->size && !is_later(change.mtime_ns, node->ctime_ns)))
		return;
	host_step(host, &event);
}

void files_compare(struct host *host, bool unseen)
{
	const struct engine *engine = host->engine;
	struct contents_loss loss = {0};

	for (const struct node *node = NULL;
		(node = node_after(engine, node ? node->number : NODE_ROOTS));)
		if (node->type != NODE_FOLDER)
			contents_compare(host, node, unseen, &loss);
	if (loss.count == 0)
		return;
	struct record *record = journal_record(&host->journal, host->fx, RECORD_CORRUPT_BREAK);

	record->count = loss.count;
	snprintf(record->detail, sizeof(record->detail), DETAIL_CONTENTS "%.100s", loss.path);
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
	struct journal *journal = &host->journal;
	const struct recovery *found = &journal->found;
	const bool lost = found->damaged || found->format < FILES_FORMAT;

	if (journal->shortfall) /* a repaired log may name these contents */
		return;
	const unsigned kept = contents_clean(host->contents, journal_directory(journal),
		node_next(host->engine), lost, node_stays, host);

	if (kept)
		message(LOG_WARNING,
			"%u files were named only in lost lines of the log: "
			"their contents are saved as %s/contents/set-aside.*",
			kept, journal->disk.path);
}

void files_sweep(struct host *host)
{
	if (journal_sync(&host->journal) == 0)
		contents_sweep(host->contents, journal_directory(&host->journal));
}

static ssize_t local_read(
	struct host *host, const struct node *node, char *data, size_t len, uint64_t offset)
{
	const int state = journal_directory(&host->journal);

	if (node->type != NODE_LINK)
		return contents_read(
			host->contents, state, node->number, node->size, data, len, offset);
	return contents_target(host->contents, state, node->number, data) ? (ssize_t)strlen(data)
									  : -1;
}

/* Frees the contents of deleted files, to make room on a full disk. */
static void room_make(struct host *host)
{
	removed_trim(host, true);
	if (host->contents->n_buried > 0)
		files_sweep(host);
}

/* Returns true if the disk has room for a new name, which needs only a line in the log. If the disk is full, first
 * frees the contents of deleted files. */
static bool disk_has_room(struct host *host)
{
	if (reserve_fits_more(&host->journal.disk) ||
		contents_room(journal_directory(&host->journal), 0))
		return true;
	room_make(host);
	return contents_room(journal_directory(&host->journal), 0);
}

/* Logs and applies an EVENT_CHANGE. Stores the target of a link first, so that a link always has one. Returns 0 or an errno. */
static int local_change(
	struct host *host, const struct proposal *proposal, struct file_request *request)
{
	struct event event = proposal->event;
	struct change change = *event.change;
	const struct node *node = node_find(host->engine, change.node);
	const int state = journal_directory(&host->journal);
	const char *target = proposal->data.data;
	int err = 0;

	if (host->journal.shortfall) /* the next number may be that of a file whose line is lost */
		return EIO;
	if (event.record == RECORD_CREATE)
		request->number = node_next(host->engine);
	if ((event.record == RECORD_CREATE || event.record == RECORD_LINK) && !disk_has_room(host))
		return ENOSPC;
	if (target && (err = contents_link(host->contents, state, request->number, target)) != 0)
		return err;
	if (event.record == RECORD_CHANGE)
		write_keep(node, proposal->sets, &change);
	event.change = &change;
	host_step(host, &event);
	if (target && request->err != OK)
		contents_remove(host->contents, state, request->number);
	return 0;
}

/* Writes to a file, as contents_write() does. If the disk is full, frees the contents of deleted files and tries
 * again. */
static int files_store(
	struct host *host, const struct node *node, const char *data, size_t len, uint64_t offset)
{
	const int state = journal_directory(&host->journal);
	int err =
		contents_write(host->contents, state, node->number, node->size, data, len, offset);

	if (err != ENOSPC)
		return err;
	room_make(host);
	return contents_write(host->contents, state, node->number, node->size, data, len, offset);
}

void files_note(struct host *host, struct carry *carry, const struct node *node, uint64_t unique)
{
	carry_write_add(carry,
		&(struct carry_write){.node = node->number,
			.version = node->version,
			.size = node->size,
			.mtime_ns = node->mtime_ns,
			.unique = unique});
	if (carry->head->n_writes % (CARRY_WRITES / 2) == 0)
		host_settle(host);
}

/* Returns true if the previous server did this request but crashed before it replied. */
static bool was_written(const struct file_request *request)
{
	const struct carry *carry = request->carry;
	const uint64_t count = carry->head->n_writes;

	return request->resent && count > 0 &&
		wire_order(carry->writes[(count - 1) % CARRY_WRITES].unique) ==
		wire_order(request->unique);
}

/* Stores the bytes of an EVENT_WRITE, passes the event to the engine, and records the write for the next server.
 * Returns 0 or an errno. */
static int local_write(struct host *host, const struct proposal *edit, struct file_request *request)
{
	const struct node *node = node_find(host->engine, request->number);
	const struct span span = edit_span(node, edit);
	struct change change;
	struct event event = {.kind = EVENT_CHANGE,
		.record = RECORD_CHANGE,
		.change = &change,
		.who = edit->event.who};
	int err;

	if (was_written(request) ||
		(request->err = change_may_write(host->engine, node->number, span.size)) != OK)
		return 0;
	if (write_clears_setid(node, event.who.uid, &change)) {
		host_step(host, &event);
		if ((request->err = node->mode == change.mode ? OK : ERR_LOG) != OK)
			return 0;
	}
	err = edit->edit == EDIT_TRUNCATE
		? contents_resize(host->contents, journal_directory(&host->journal), node->number,
			  node->size, span.size)
		: files_store(host, node, edit->data.data, edit->data.len, span.from);
	if (err != 0)
		return err;
	change = (struct change){.node = node->number, .size = span.size};
	host_step(host, &(struct event){.kind = EVENT_WRITE, .change = &change, .who = event.who});
	files_note(host, request->carry, node, request->unique);
	return 0;
}

static void local_edit(struct host *host, struct proposal *proposal, struct file_request *request)
{
	const int err = proposal->event.kind == EVENT_WRITE ? local_write(host, proposal, request)
							    : local_change(host, proposal, request);

	request->done(request,
		request->err == ERR_LOG && no_space(host->journal.write_err) ? ENOSPC : err);
}

/* Syncs the contents of a file, then the log, which has its name. */
static int local_sync(struct host *host, const struct node *node)
{
	int err = node && node->type == NODE_FILE
		? contents_sync(host->contents, journal_directory(&host->journal), node->number)
		: 0;

	if (err == 0 && (err = journal_sync(&host->journal)) == 0)
		journal_note_safe(&host->journal);
	return err;
}

static void local_drop(struct host *host, uint64_t number, bool run)
{
	const struct node *node = node_find(host->engine, number);
	struct node *removed;

	if (node && node_is_nameless(node) && node->opens == 0)
		host_step(host,
			&(struct event){.kind = EVENT_CHANGE,
				.record = RECORD_FORGET,
				.change = &(struct change){.node = number},
				.who.owner = ""});
	if (node_find(host->engine, number))
		return;
	if ((removed = removed_find(host, number))) {
		removed->kept.in_run = run;
		removed_trim(host, false);
	} else if (run) {
		contents_remove(host->contents, journal_directory(&host->journal), number);
	} else {
		contents_bury(host->contents, number);
	}
}

const struct file_backend files_local = {
	.read = local_read, .edit = local_edit, .sync = local_sync, .drop = local_drop};
