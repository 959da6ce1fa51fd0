/* Checks the files in run/ and files/. It learns their names from the audit log, and their contents from the server's
 * replies. See judge.h. */
#include <errno.h>
#include <fcntl.h>
#include <linux/fuse.h>
#include <string.h>

#include "entry.h"
#include "judge.h"
#include "people.h"
#include "story.h"

#define NUMBERS ((1ULL << 44) - 1) /* the file's number in an inode */

/* Returns true if a name was removed, or a reboot has emptied run/. The line about that may come later, when the log can
 * be written. */
static bool is_gone(const struct tree_name *name)
{
	return name->ended_seq || (name->place == AT_RUN && name->seq <= world->judge.boot_seq);
}

static struct tree_name *name_find(enum place place, const char *text)
{
	for (unsigned i = world->judge.n_tree_names; i-- > 0;) {
		struct tree_name *name = &world->judge.tree_names[i];

		if (!is_gone(name) && name->place == place && strcmp(name->text, text) == 0)
			return name;
	}
	return NULL;
}

/* Finds the name for a path in the log. */
static struct tree_name *path_find(const char *path, enum place *place, const char **text)
{
	const char *slash = strchr(path, '/');

	*place = path[0] == 'r' ? AT_RUN : AT_FILES;
	*text = slash ? slash + 1 : "";
	return name_find(*place, *text);
}

static struct tree_file *file_of(uint64_t node)
{
	struct judge *judge = &world->judge;

	for (unsigned i = 0; i < judge->n_tree_files; i++)
		if (judge->tree_files[i].node == (node & NUMBERS))
			return &judge->tree_files[i];
	if (judge->n_tree_files == TREE_FILES)
		fail("more than %d files: too many for this simulation", TREE_FILES);
	else
		judge->n_tree_files++;
	judge->tree_files[judge->n_tree_files - 1] = (struct tree_file){.node = node & NUMBERS};
	return &judge->tree_files[judge->n_tree_files - 1];
}

/* Adds a name that the log gives to a file. No other file may have it. */
static void name_add(const char *path, uint64_t node, uint64_t seq)
{
	struct judge *judge = &world->judge;
	enum place place;
	const char *text;

	if (path_find(path, &place, &text))
		fail("line %llu makes %s, which is there already", (unsigned long long)seq, path);
	if (judge->n_tree_names == TREE_NAMES) {
		fail("more than %d names: too many for this simulation", TREE_NAMES);
		return;
	}
	struct tree_name *name = &judge->tree_names[judge->n_tree_names++];

	*name = (struct tree_name){.place = place, .node = node, .seq = seq};
	strcpy(name->text, text);
}

/* Ends a name that was removed according to the log. Returns its file. */
static uint64_t name_end(const char *path, uint64_t seq)
{
	enum place place;
	const char *text;
	struct tree_name *name = path_find(path, &place, &text);

	if (!name) {
		fail("line %llu takes %s away, which is not there", (unsigned long long)seq, path);
		return 0;
	}
	name->ended_seq = seq;
	return name->node;
}

static void renamed(const struct log_entry *entry)
{
	enum place place;
	const char *text;
	const struct tree_name *over = path_find(entry->to, &place, &text);
	const uint64_t other = over ? over->node : 0;

	if (other == entry->node) /* two names of one file: nothing changes */
		return;
	name_end(entry->path, entry->seq);
	if (over)
		name_end(entry->to, entry->seq);
	name_add(entry->to, entry->node, entry->seq);
	if (entry->exchange)
		name_add(entry->path, other, entry->seq);
}

static void cleared(uint64_t seq)
{
	for (unsigned i = 0; i < world->judge.n_tree_names; i++) {
		struct tree_name *name = &world->judge.tree_names[i];

		if (name->place != AT_RUN || name->ended_seq)
			continue;
		if (!is_gone(name))
			fail("line %llu clears run/%s, which was made in this boot",
				(unsigned long long)seq, name->text);
		name->ended_seq = seq;
	}
}

/* Notes in the call that caused this line that it was logged. */
static void logged(const struct log_entry *entry)
{
	struct process *process = process_of(entry->pid);

	for (unsigned t = 0; process && t < process->n_threads; t++)
		if (process->threads[t].op == OP_TREE && process->threads[t].request)
			process->threads[t].logged_seq = entry->seq;
}

void tree_line(const struct log_entry *entry)
{
	struct tree_file *file;

	if (strcmp(entry->event, "clear") == 0) {
		cleared(entry->seq);
		return;
	}
	if (strcmp(entry->event, "create") == 0) {
		file = file_of(entry->node);
		*file = (struct tree_file){
			.node = entry->node, .uid = entry->uid, .folder = entry->folder};
		name_add(entry->path, entry->node, entry->seq);
	} else if (strcmp(entry->event, "link") == 0) {
		name_add(entry->path, entry->node, entry->seq);
	} else if (strcmp(entry->event, "remove") == 0) {
		name_end(entry->path, entry->seq);
	} else if (strcmp(entry->event, "rename") == 0) {
		renamed(entry);
	} else {
		return;
	}
	logged(entry);
}

void tree_roll_back(uint64_t seq)
{
	struct judge *judge = &world->judge;

	if (judge->boot_seq > seq)
		judge->boot_seq = seq;
	while (judge->n_tree_names > 0 && judge->tree_names[judge->n_tree_names - 1].seq > seq)
		judge->n_tree_names--;
	for (unsigned i = 0; i < judge->n_tree_names; i++)
		if (judge->tree_names[i].ended_seq > seq)
			judge->tree_names[i].ended_seq = 0;
}

void tree_power(void)
{
	struct judge *judge = &world->judge;

	judge->boot_seq = judge->seq;
	for (unsigned i = 0; i < judge->n_tree_files; i++)
		judge->tree_files[i].unknown |= !judge->tree_files[i].synced;
}

void tree_looked_up(const struct process *process, const struct thread *thread)
{
	const struct tree_name *name = name_find(thread->place, thread->text);

	if (log_failed(world->mono_ns)) /* the torn end of a log may be discarded */
		return;
	if (thread->inode && !name)
		fail("%d finds %s, which the log does not have", process->pid, thread->text);
	else if (name && name->node != (thread->inode & NUMBERS))
		fail("%d looks up %s, which is file %llu by the log, and is told %llu",
			process->pid, thread->text, (unsigned long long)name->node,
			(unsigned long long)(thread->inode & NUMBERS));
}

/* Returns true if a file may have these contents. */
static bool may_be(const struct tree_file *file, const char *data, size_t len)
{
	const size_t least = file->len < file->next_len ? file->len : file->next_len;
	const size_t most = file->len < file->next_len ? file->next_len : file->len;

	if (file->unknown)
		return true;
	if (!file->doubt)
		return len == file->len && memcmp(data, file->text, len) == 0;
	for (size_t i = 0; i < len && i < most; i++)
		if (!(i < file->len && data[i] == file->text[i]) &&
			!(i < file->next_len && data[i] == file->next[i]))
			return false;
	return len >= least && len <= most;
}

static void contents_set(struct tree_file *file, const char *data, size_t len)
{
	file->doubt = file->unknown = false;
	file->len = (uint32_t)(len < TREE_ROOM ? len : TREE_ROOM);
	memcpy(file->text, data, file->len);
}

/* Notes what the file will contain after this call. */
static void next_set(struct tree_file *file, const struct thread *thread)
{
	const struct file *open = thread->file;
	const size_t len = open ? strlen(thread->text) : 0;
	const uint64_t at = !open ? 0 : open->flags & O_APPEND ? file->len : open->offset;

	file->unknown |= file->doubt || at + len > TREE_ROOM;
	file->synced = false;
	file->doubt = true;
	file->next_len = 0;
	if (!open || file->unknown)
		return;
	memset(file->next, 0, sizeof(file->next));
	memcpy(file->next, file->text, file->len);
	memcpy(file->next + at, thread->text, len);
	file->next_len = (uint32_t)(at + len > file->len ? at + len : file->len);
}

static bool changes_contents(const struct thread *thread)
{
	return thread->opcode == FUSE_WRITE ||
		(thread->opcode == FUSE_OPEN && (thread->flags & O_TRUNC));
}

static uint64_t node_of(const struct thread *thread)
{
	return thread->file ? thread->file->node : thread->inode;
}

void tree_asked(struct thread *thread)
{
	thread->logged_seq = 0;
	thread->asked_ns = world->mono_ns;
	if (changes_contents(thread))
		next_set(file_of(node_of(thread)), thread);
}

/* Returns the last line that names a file. Once it is synced, the file survives a power failure. */
static uint64_t named_seq(uint64_t node)
{
	uint64_t seq = 0;

	for (unsigned i = 0; i < world->judge.n_tree_names; i++)
		if (world->judge.tree_names[i].node == node)
			seq = world->judge.tree_names[i].seq;
	return seq;
}

static void contents_judge(const struct process *process, const struct thread *thread, int err,
	const char *data, size_t len)
{
	struct tree_file *file = file_of(node_of(thread));

	if (err == 0 && thread->opcode == FUSE_READ) {
		if (!may_be(file, data, len))
			fail("%d reads '%s' from %s, which has '%.*s'", process->pid,
				shown(data, len), thread->file->text, (int)file->len, file->text);
		contents_set(file, data, len);
	} else if (err == 0 && thread->opcode == FUSE_FSYNC) {
		file->synced = !file->doubt && !file->unknown;
		if (named_seq(file->node) > world->judge.acked)
			world->judge.acked = named_seq(file->node);
	} else if (err == 0 && changes_contents(thread) &&
		(thread->opcode == FUSE_OPEN || !file->unknown)) {
		contents_set(file, file->next, file->next_len);
	}
}

static bool is_of_another(const struct process *process, const struct tree_name *name)
{
	return name && process->uid != 0 && file_of(name->node)->uid != process->uid;
}

static bool is_explained(const struct process *process, const struct thread *thread, int err)
{
	const struct tree_name *name = name_find(thread->place, thread->text);
	const struct tree_name *to = name_find(thread->place, thread->to);

	switch (err) {
	case EEXIST: return to != NULL;
	case ENOENT: return thread->opcode == FUSE_RENAME2 && !to;
	case EISDIR:
	case ENOTDIR: return to && name && file_of(to->node)->folder != file_of(name->node)->folder;
	case EPERM: return is_of_another(process, name) || is_of_another(process, to);
	case EIO:
	case ENOSPC: return world->faults.filled || log_failed(thread->asked_ns);
	case ESHUTDOWN: return world->judge.stopping || world->over;
	case EINTR: return process->dying;
	case ECONNABORTED: return !world->kernel.up;
	default: return false;
	}
}

void tree_judge(
	const struct process *process, struct thread *thread, int err, const char *data, size_t len)
{
	const bool logs = !thread->file && thread->opcode != FUSE_OPEN;

	if (err)
		say("%d: is told '%s'", process->pid, strerror(err));
	if (err && !is_explained(process, thread, err))
		fail("%d asks for something of %s and is told '%s', which nothing explains",
			process->pid, thread->text, strerror(err));
	if (err == 0 && logs && !thread->logged_seq)
		fail("%d is told that it is done, but the log does not say so", process->pid);
	if (err && thread->logged_seq && err != EINTR && err != ECONNABORTED)
		fail("%d is told '%s', but line %llu of the log says that it is done", process->pid,
			strerror(err), (unsigned long long)thread->logged_seq);
	if (!logs)
		contents_judge(process, thread, err, data, len);
}
