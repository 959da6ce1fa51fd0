/* See lost_view.h. */
#include "lost_view.h"

#include "core/base/path.h"
#include "core/view/table.h"
#include "fs/files/lost/lost_hold.h"
#include "fs/files/lost/parking.h"
#include "fs/system/proc/process.h"
#include "fs/system/users.h"

struct lost_list {
	const struct daemon *daemon;
	uint64_t file; /* the lock to list, as in lock_note::file; 0 for all locks */
	struct text *text;
	size_t count;
};

/* Writes the JSON member "ranges" in the same form as for a holder, or nothing for a lock on a whole file. */
static void part_write(struct range part, struct text *text)
{
	if (!range_is_part(part))
		return;
	text_put(text, ",\"ranges\":[{");
	text_key_u64(text, "start", part.start);
	if (part.tail)
		text_key_u64(text, "end", range_last(part));
	else
		text_put(text, ",\"end\":null");
	text_key_string(text, "mode", part.mode == MODE_SHARED ? "shared" : "exclusive");
	text_put(text, "}]");
}

static void lost_name(
	const struct daemon *daemon, const struct lock_note *note, char name[NAME_MAX_LEN + 1])
{
	strcpy(name, "./(deleted)");
	if (note->file & NOTE_NAMED)
		note_name(daemon, note, name);
	else
		node_lock_name(node_find(daemon->host.engine, note->file), name);
}

static void lost_lock_write(
	const struct daemon *daemon, const struct lock_note *note, struct text *text)
{
	char name[NAME_MAX_LEN + 1];

	lost_name(daemon, note, name);
	text_put(text, "{");
	text_key_string(text, "name", name);
	text_key_u64(text, "pid", (uint64_t)note->process.pid);
	text_key_u64(text, "pid_start_ns", note->process.start_ns);
	text_key_string(text, "pid_status", process_status(note->process));
	text_key_string(text, "mode", note->shared ? "shared" : "exclusive");
	if (note->uid != UINT32_MAX) {
		text_key_string(text, "kind", hold_word(note->kind));
		text_key_string(text, "owner", user_name(note->uid));
		text_key_u64(text, "uid", note->uid);
	}
	if (note->slots > 1)
		text_key_u64(text, "slots", note->slots);
	if (note->take > 1)
		text_key_u64(text, "take", note->take);
	if (note->slots > 1 && note->slot != NOTE_NO_SLOT)
		text_key_u64(text, "slot", note->slot);
	part_write(note->part, text);
	text_key_u64(text, "waiters", parked_count(daemon, note->file));
	text_put(text, "}");
}

static void lost_list_add(const struct lock_note *note, void *context)
{
	struct lost_list *list = context;

	if (list->file && list->file != note->file)
		return;
	text_put(list->text, list->count++ ? "," : ",\"lost_locks\":[");
	lost_lock_write(list->daemon, note, list->text);
}

static void lost_row_add(const struct lock_note *note, void *context)
{
	const struct lost_list *list = context;
	struct text *rows = list->text;
	char name[NAME_MAX_LEN + 1];

	if (list->file && list->file != note->file)
		return;
	lost_name(list->daemon, note, name);
	table_word(rows, name);
	table_word(rows, "lost");
	table_skip(rows, 1); /* a note has no owner label */
	if (note->uid != UINT32_MAX)
		table_u64(rows, note->uid);
	else
		table_skip(rows, 1);
	if (note->process.pid > 0)
		table_u64(rows, (uint64_t)note->process.pid);
	else
		table_skip(rows, 1);
	table_skip(rows, 1);
	if (note->slots > 1 && note->slot < NOTE_POOL)
		table_u64(rows, note->slot);
	else
		table_word(rows, note->shared ? "shared" : "");
	table_skip(rows, 2);
	table_end(rows, "");
}

/* Calls `add` for each lost lock, or with a `name` for those that may be of that name. Returns lost_list::count. */
static size_t lost_list_make(const struct daemon *daemon, const char *name,
	void (*add)(const struct lock_note *note, void *context), struct text *text)
{
	const bool path = name && name_is_path(name);
	const struct node *node = path ? node_at(daemon->host.engine, name) : NULL;
	struct lost_list list = {.daemon = daemon, .text = text};

	if (name)
		list.file = node ? node->number : name_key(name);
	if (node || !path)
		lost_locks_visit(daemon, add, &list);
	return list.count;
}

void lost_locks_view(const struct daemon *daemon, const char *name, struct text *text)
{
	if (lost_list_make(daemon, name, lost_list_add, text) > 0)
		text_put(text, "]");
}

void lost_locks_table(const struct daemon *daemon, const char *name, struct text *rows)
{
	lost_list_make(daemon, name, lost_row_add, rows);
}
