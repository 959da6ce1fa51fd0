/* See tree.h. */
#include "tree.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/fuse.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "judge.h"
#include "kernel.h"
#include "named.h"
#include "people.h"
#include "story.h"

#define LARGEFILE 0100000 /* which every 64-bit program sets in open(2) */

static const char *const words[PLACES] = {[AT_RUN] = "run", [AT_FILES] = "files"};

static uint32_t below(uint32_t n)
{
	return dice_below(&world->dice, n);
}

bool tree_is_busy(void)
{
	struct dice dice = dice_of(world->seed, 0, 95);

	return dice_once(&dice, 4) && !named_is_used();
}

static void ask(struct process *process, struct thread *thread, uint32_t opcode, uint64_t node,
	const void *body, size_t len)
{
	const struct request *request = kernel_send(opcode, node, process, thread, body, len);

	say("%d: %s %llu", process->pid, opcode_word(opcode), (unsigned long long)request->order);
}

static uint64_t folder_of(const struct thread *thread)
{
	return world->kernel.folders[thread->place == AT_FILES];
}

/* Appends one or two names to the beginning of a request, and sends it to the folder. */
static void names_ask(struct process *process, struct thread *thread, const void *in, size_t len,
	const char *name, const char *other)
{
	char body[128];

	memcpy(body, in, len);
	len += (size_t)sprintf(body + len, "%s", name) + 1;
	if (other)
		len += (size_t)sprintf(body + len, "%s", other) + 1;
	ask(process, thread, thread->opcode, folder_of(thread), body, len);
}

/* Sends the request for the actual change, once the name was looked up. */
static void change_ask(struct process *process, struct thread *thread)
{
	const struct fuse_create_in create = {.flags = (uint32_t)thread->flags, .mode = 0100666};
	const struct fuse_open_in open = {.flags = (uint32_t)(thread->flags & ~(O_CREAT | O_EXCL))};
	const struct fuse_mkdir_in mkdir = {.mode = 0777};
	const struct fuse_rename2_in rename = {
		.newdir = folder_of(thread), .flags = thread->rename};
	const struct fuse_link_in link = {.oldnodeid = thread->inode};

	switch (thread->opcode) {
	case FUSE_CREATE:
		names_ask(process, thread, &create, sizeof(create), thread->text, NULL);
		break;
	case FUSE_OPEN: ask(process, thread, FUSE_OPEN, thread->inode, &open, sizeof(open)); break;
	case FUSE_MKDIR:
		names_ask(process, thread, &mkdir, sizeof(mkdir), thread->text, NULL);
		break;
	case FUSE_RENAME2:
		names_ask(process, thread, &rename, sizeof(rename), thread->text, thread->to);
		break;
	case FUSE_LINK: names_ask(process, thread, &link, sizeof(link), thread->to, NULL); break;
	default: names_ask(process, thread, "", 0, thread->text, NULL);
	}
}

/* Returns the errno with which the kernel itself refuses the call after the look-up, or 0. */
static int refusal(const struct thread *thread)
{
	const bool makes = thread->opcode == FUSE_CREATE || thread->opcode == FUSE_MKDIR;

	if (!thread->inode)
		return makes ? 0 : ENOENT;
	if (makes)
		return EEXIST;
	if (thread->opcode == FUSE_RMDIR)
		return thread->dir ? 0 : ENOTDIR;
	if (thread->opcode == FUSE_RENAME2)
		return 0;
	return thread->dir ? EISDIR : 0;
}

/* Continues a call: looks up the folder, then the name, then requests the change. */
static void walk(struct process *process, struct thread *thread)
{
	const char *word = words[thread->place];

	if (process->dying) {
		thread_idle(process, thread);
	} else if (!folder_of(thread)) {
		ask(process, thread, FUSE_LOOKUP, FUSE_ROOT_ID, word, strlen(word) + 1);
	} else if (!thread->looked) {
		ask(process, thread, FUSE_LOOKUP, folder_of(thread), thread->text,
			strlen(thread->text) + 1);
	} else {
		if (thread->opcode == FUSE_CREATE && thread->inode && !(thread->flags & O_EXCL))
			thread->opcode = FUSE_OPEN;
		if (refusal(thread)) {
			thread_idle(process, thread);
			return;
		}
		tree_asked(thread);
		change_ask(process, thread);
	}
}

/* Handles the answer to a look-up, first of the folder, then of the name. */
static void looked_up(struct process *process, struct thread *thread, int err, const char *data)
{
	struct fuse_entry_out entry = {0};

	if (err == 0)
		memcpy(&entry, data, sizeof(entry));
	if (err && err != ENOENT) {
		if (err != EINTR && err != ECONNABORTED)
			fail("%d looks up %s and is told '%s'", process->pid, thread->text,
				strerror(err));
		thread_idle(process, thread);
		return;
	}
	if (!folder_of(thread)) {
		world->kernel.folders[thread->place == AT_FILES] = entry.nodeid;
	} else {
		thread->looked = true;
		thread->inode = entry.nodeid;
		thread->dir = S_ISDIR(entry.attr.mode);
		tree_looked_up(process, thread);
	}
	walk(process, thread);
}

void tree_answered(
	struct process *process, struct thread *thread, int err, const char *data, size_t len)
{
	struct fuse_entry_out entry;
	struct fuse_open_out open;

	if (!thread->file && !thread->looked) {
		looked_up(process, thread, err, data);
		return;
	}
	tree_judge(process, thread, err, data, len);
	if (err == 0 && thread->opcode == FUSE_CREATE) {
		memcpy(&entry, data, sizeof(entry));
		memcpy(&open, data + sizeof(entry), sizeof(open));
		file_opened(process, thread, entry.nodeid, &open);
	} else if (err == 0 && thread->opcode == FUSE_OPEN) {
		memcpy(&open, data, sizeof(open));
		file_opened(process, thread, thread->inode, &open);
	}
	thread_idle(process, thread);
}

/* Returns true if the kernel would make a thread wait for its lock of this folder or file. */
static bool is_locked(enum place place, const struct file *file)
{
	for (size_t i = 0; i < PEOPLE; i++)
		for (unsigned t = 0; t < world->people[i].n_threads; t++) {
			const struct thread *thread = &world->people[i].threads[t];
			const struct file *other = thread->file;

			if (thread->op != OP_TREE || !thread->request)
				continue;
			if (file && other ? file->node == other->node
					  : (other ? other->place : thread->place) == place)
				return true;
		}
	return false;
}

/* Starts a call by name. `opcode` is the request that follows the look-ups. */
static void by_name(struct process *process, struct thread *thread, uint32_t opcode, int flags)
{
	static const char *const names[] = {"f", "f", "g", "h"};

	thread->op = OP_TREE;
	thread->opcode = opcode;
	thread->flags = flags | LARGEFILE;
	thread->rename = below(3) ? 0 : below(2) ? RENAME_NOREPLACE : RENAME_EXCHANGE;
	thread->looked = false;
	strcpy(thread->text, names[below(4)]);
	strcpy(thread->to, names[below(4)]);
	say("%d: asks for %s of %s/%s%s%s", process->pid, opcode_word(opcode), words[thread->place],
		thread->text, opcode == FUSE_RENAME2 || opcode == FUSE_LINK ? " as " : "",
		opcode == FUSE_RENAME2 || opcode == FUSE_LINK ? thread->to : "");
	walk(process, thread);
}

static void writes(struct process *process, struct thread *thread, struct file *file)
{
	struct {
		struct fuse_write_in in;
		char text[16];
	} body = {.in = {.fh = file->fh, .offset = file->offset, .flags = (uint32_t)file->flags}};

	body.in.size = (uint32_t)sprintf(body.text, "%u.", below(100000));
	strcpy(thread->text, body.text);
	say("%d: writes '%s' to %s/%s", process->pid, body.text, words[file->place], file->text);
	tree_asked(thread);
	file->offset += body.in.size;
	ask(process, thread, FUSE_WRITE, file->node, &body, sizeof(body.in) + body.in.size);
}

void tree_use(struct process *process, struct thread *thread, int fd)
{
	struct file *file = process->fds[fd];
	const struct fuse_read_in read = {
		.fh = file->fh, .size = TREE_ROOM, .flags = (uint32_t)file->flags};
	const struct fuse_fsync_in sync = {.fh = file->fh};
	const uint32_t what = below(8);

	if (is_locked(file->place, file))
		return;
	thread->op = OP_TREE;
	thread->file = file;
	file->refs++;
	thread->opcode = what < 4 ? FUSE_WRITE : what < 7 ? FUSE_READ : FUSE_FSYNC;
	if (thread->opcode == FUSE_WRITE) {
		writes(process, thread, file);
		return;
	}
	tree_asked(thread);
	if (thread->opcode == FUSE_READ)
		ask(process, thread, FUSE_READ, file->node, &read, sizeof(read));
	else
		ask(process, thread, FUSE_FSYNC, file->node, &sync, sizeof(sync));
}

/* Returns a usable descriptor of a file in run/ or files/, or -1. */
static int descriptor_of(const struct process *process)
{
	for (int fd = FDS; fd-- > 0;)
		if (process->fds[fd] && !process->fds[fd]->dead && in_tree(process->fds[fd]->place))
			return fd;
	return -1;
}

void tree_act(struct process *process, struct thread *thread)
{
	const enum place place = below(4) ? AT_FILES : AT_RUN;
	const int fd = descriptor_of(process);

	if (fd >= 0 && below(3)) {
		tree_use(process, thread, fd);
		return;
	}
	if (is_locked(place, NULL))
		return;
	thread->place = place;
	switch (below(12)) {
	case 0:
	case 1:
	case 2: by_name(process, thread, FUSE_CREATE, O_RDWR | O_CREAT | O_EXCL); break;
	case 3: by_name(process, thread, FUSE_CREATE, O_RDWR | O_CREAT | O_TRUNC); break;
	case 4:
	case 5: by_name(process, thread, FUSE_CREATE, O_RDWR | O_CREAT | O_APPEND); break;
	case 6: by_name(process, thread, FUSE_OPEN, O_RDWR); break;
	case 7: by_name(process, thread, FUSE_UNLINK, 0); break;
	case 8: by_name(process, thread, FUSE_RENAME2, 0); break;
	case 9: by_name(process, thread, FUSE_LINK, 0); break;
	case 10: by_name(process, thread, FUSE_MKDIR, 0); break;
	default: by_name(process, thread, FUSE_RMDIR, 0);
	}
}
