/* freezes/<name>: writing a TTL freezes, reading says who did and until when. */
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>

#include "core/rules/freeze.h"
#include "fs/files/common/daemon.h"
#include "fs/system/proc/process.h"
#include "fs/system/restart.h"
#include "fs/system/users.h"
#include "fs/files/common/handle.h"
#include "fs/files/common/refusal.h"
#include "fs/files/common/request.h"
#include "fs/files/common/sizes.h"
#include "fs/files/common/text_file.h"
#include "fs/files/common/rights.h"

struct freeze_file {
	struct handle handle;
	struct request closing; /* see freeze_close() */
	struct text line;       /* what a reader sees: the freeze as it was at the open */
	char name[];
};

static const struct handle_type freeze_type;

static void freeze_file_free(struct freeze_file *file)
{
	text_finish(&file->line);
	free(file);
}

/* A handle for this freeze; NULL when there is no memory. */
static struct freeze_file *freeze_file_create(
	struct daemon *daemon, const char *name, bool readable)
{
	const struct view view = daemon_view(daemon);
	struct freeze_file *file = calloc(1, sizeof(*file) + strlen(name) + 1);

	if (!file)
		return NULL;
	handle_init(&file->handle, &freeze_type);
	strcpy(file->name, name);
	if (readable)
		view_freeze(&view, name, &file->line);
	if (!file->line.failed)
		return file;
	freeze_file_free(file);
	return NULL;
}

/* What is to be known of an open freeze: who opened it, since close(2) does not tell, and whether it is to
 * begin when it is closed: no TTL was written yet. */
static struct carry_file freeze_filled(
	const struct daemon *daemon, fuse_req_t req, const struct inode *inode, bool pending)
{
	const struct group_note group = rights_to_freeze(daemon, req, inode->text);

	return (struct carry_file){.kind = CARRY_FREEZE,
		.member_of = group.member ? group.gid + 1ULL : 0,
		.inode = inode->number,
		.uid = fuse_req_ctx(req)->uid,
		.tid = fuse_req_ctx(req)->pid,
		.privileged = request_privileged(daemon, req),
		.pending = pending};
}

void freeze_open(
	struct daemon *daemon, fuse_req_t req, const struct inode *inode, struct fuse_file_info *fi)
{
	const int mode = fi->flags & O_ACCMODE;
	const struct carry_file filled =
		freeze_filled(daemon, req, inode, (fi->flags & O_TRUNC) && mode != O_RDONLY);
	struct freeze_file *file = freeze_file_create(daemon, inode->text, mode != O_WRONLY);

	if (file)
		handle_reply_open(daemon, req, daemon->call.unique, &file->handle, &filled);
	else
		fuse_reply_err(req, ENOMEM);
}

/* Returns true if creating freezes/`file` would begin a freeze that misses its target, such as `all`. See obstacle_misnomer(). */
static bool freeze_misleads(const struct daemon *daemon, const char *file)
{
	const struct engine *engine = daemon->host.engine;
	struct freeze_key key;

	return freeze_key_parse(file, &key) == OK && !freeze_find(engine, &key) &&
		obstacle_misnomer(engine, key.name, true, &(struct obstacle){});
}

void freeze_create(struct daemon *daemon, fuse_req_t req, const struct inode *inode,
	const struct fuse_entry_param *entry, struct fuse_file_info *fi)
{
	/* Refuse the open, because touch(1) writes nothing, and its close cannot fail. */
	if (freeze_misleads(daemon, inode->text)) {
		refuse_inode(req, EINVAL, DEED_OPEN, entry->ino);
		inode_forget(&daemon->inodes, entry->ino, 1);
		return;
	}
	const struct carry_file filled = freeze_filled(daemon, req, inode, true);
	struct freeze_file *file =
		freeze_file_create(daemon, inode->text, (fi->flags & O_ACCMODE) != O_WRONLY);

	if (file)
		handle_reply_create(
			daemon, req, daemon->call.unique, entry, &file->handle, &filled);
	else
		fuse_reply_err(req, ENOMEM);
}

bool freeze_revive(struct daemon *daemon, struct carry_file *kept)
{
	const struct inode *inode = inode_find(&daemon->inodes, kept->inode);
	struct freeze_file *file;

	if (!inode)
		return false;
	if (!(file = freeze_file_create(daemon, inode->text, true)))
		server_restart();
	if (kept->pending && user_ask(kept->uid) == ENOMEM) /* its close cannot wait for the name */
		server_restart();
	handle_revive(&file->handle, kept);
	size_revived(daemon, &file->handle, file->line.len);
	return true;
}

static void freeze_read(struct daemon *daemon, struct handle *handle, fuse_req_t req, size_t size,
	off_t offset, int flags)
{
	(void)daemon;
	(void)flags;
	reply_part(req, &container_of(handle, struct freeze_file, handle)->line, size, offset);
}

static void freeze_write(
	struct daemon *daemon, struct handle *handle, fuse_req_t req, const char *data, size_t size)
{
	struct freeze_file *file = container_of(handle, struct freeze_file, handle);
	const struct asked asked = {.deed = DEED_WRITE,
		.dir = INODE_FREEZES,
		.name = file->name,
		.said = data,
		.size = size};
	char reason[DETAIL_MAX + 1];
	struct event event = {.kind = EVENT_FREEZE,
		.name = file->name,
		.ttl_ms = daemon->options.freeze_ttl_ms,
		.who.group = rights_to_freeze(daemon, req, file->name),
		.why = reason};
	size_t len = blanks_trim(&data, size);

	file->handle.file->pending = false;
	file->handle.file->told = len > 0;
	if (freeze_parse(data, len, &event.ttl_ms, reason) != OK)
		refuse(req, EINVAL, &asked);
	else
		request_command(daemon, req, &event, &asked);
}

/* Begins the freeze of a file that is closed without a write. Only the log says how that ends. */
static void freeze_begin(
	struct daemon *daemon, const struct freeze_file *file, struct request *request)
{
	const struct carry_file *kept = file->handle.file;
	struct process *process;
	struct event event = {.kind = EVENT_FREEZE,
		.name = file->name,
		.ttl_ms = daemon->options.freeze_ttl_ms,
		.request = request};

	event.who = actor_of(kept->uid, kept->tid, &process);
	event.who.privileged = kept->privileged;
	if (kept->member_of)
		event.who.group = (struct group_note){(uint32_t)(kept->member_of - 1), true, true};
	host_step(&daemon->host, &event);
	process_put(process);
}

static void freeze_release(struct daemon *daemon, struct handle *handle)
{
	struct freeze_file *file = container_of(handle, struct freeze_file, handle);

	if (handle->file && handle->file->pending && !daemon->stopping)
		freeze_begin(daemon, file, NULL);
	freeze_file_free(file);
}

/* If the commit takes too long, the release queues the freeze again. */
static void closing_done(struct daemon *daemon, struct request *request, enum err err)
{
	struct handle *handle = &container_of(request, struct freeze_file, closing)->handle;
	fuse_req_t req = request_take(request);

	daemon->closing--;
	handle->file->pending = err == ERR_LOG || err == ERR_NO_MEMORY;
	carry_file_remove(&daemon->carry, handle_release(daemon, handle));
	fuse_reply_err(req, 0);
}

static const struct request_type closing_type = {.done = closing_done};

bool freeze_close(struct daemon *daemon, fuse_req_t req, struct handle *handle)
{
	if (!daemon->host.backend->commits_later || handle->type != &freeze_type ||
		!handle->file->pending || daemon->stopping)
		return false;
	struct freeze_file *file = container_of(handle, struct freeze_file, handle);

	daemon->closing++;
	request_init(&file->closing, req, &closing_type);
	freeze_begin(daemon, file, &file->closing);
	return true;
}

static size_t freeze_len(const struct handle *handle)
{
	return container_of(handle, const struct freeze_file, handle)->line.len;
}

static const struct handle_type freeze_type = {
	.text_len = freeze_len,
	.read = freeze_read,
	.write = freeze_write,
	.release = freeze_release,
};
