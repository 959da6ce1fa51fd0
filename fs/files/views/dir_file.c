/* The directories. Each read from offset 0 lists the present names, and later offsets continue in that list. The kernel
 * caches no listing, because no open sets FOPEN_CACHE_DIR. */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "core/view/jobs.h"
#include "fs/files/common/daemon.h"
#include "fs/files/plain/plain.h"
#include "fs/files/common/text_file.h"

#define UNKNOWN 0xffffffff /* libfuse's number for a file that was not looked up; 0 would hide it */

/* The text of one is the names, each ended by a NUL. */
static struct text_file *dir_of(struct handle *handle)
{
	return container_of(handle, struct text_file, handle);
}

static const struct handle_type dir_type = {.release = text_file_release};

bool dir_is(const struct handle *handle)
{
	return handle->type == &dir_type;
}

static enum listing listing_of(uint64_t number)
{
	switch (number) {
	case INODE_FREEZES: return LISTING_FROZEN;
	case INODE_LEASES: return LISTING_LEASED;
	case INODE_STATUS: return LISTING_ALL;
	default: return LISTING_USED;
	}
}

static void dir_render(struct daemon *daemon, struct text_file *file)
{
	const uint64_t number = file->inode;
	const struct view view = daemon_view(daemon);
	struct text *names = &file->text;

	text_add(names, ".\0..", sizeof(".\0.."));
	if (inode_is_node(number)) {
		plain_names(daemon, number, names);
		return;
	}
	if (number == INODE_JOBS)
		view_job_names(&view, names);
	else if (number != INODE_ROOT)
		view_names(daemon->host.engine, listing_of(number), names);
	for (uint64_t n = INODE_LOCKS; number == INODE_ROOT && inode_fixed_name(n); n++)
		if (n != INODE_AUDIT) /* it never ends: what reads every file would hang */
			text_add(names, inode_fixed_name(n), strlen(inode_fixed_name(n)) + 1);
	for (uint64_t root = NODE_RUN; number == INODE_ROOT && root <= NODE_ROOTS; root++)
		text_add(names, node_root_name(root), strlen(node_root_name(root)) + 1);
}

/* Fills in what a directory entry has besides its name. */
static void kind_fill(
	const struct daemon *daemon, uint64_t number, const char *name, struct stat *st)
{
	const struct node *node = number == INODE_ROOT ? plain_root(daemon, name)
		: inode_is_node(number)                ? plain_named(daemon, number, name)
						       : NULL;

	*st = (struct stat){.st_ino = UNKNOWN};
	if (strcmp(name, ".") == 0 || strcmp(name, "..") == 0)
		st->st_mode = S_IFDIR;
	else if (node)
		plain_stat(daemon, node, st);
	else if (number == INODE_ROOT && inode_fixed(name))
		st->st_ino = inode_fixed(name);
}

void dir_open(struct daemon *daemon, fuse_req_t req, uint64_t number)
{
	struct text_file *dir = calloc(1, sizeof(*dir));

	if (!dir) {
		fuse_reply_err(req, ENOMEM);
		return;
	}
	handle_init(&dir->handle, &dir_type);
	dir->kind = CARRY_DIR;
	dir->inode = number;
	dir->unique = daemon->call.unique;
	text_file_open(daemon, req, dir);
}

bool dir_revive(struct daemon *daemon, struct carry_file *file)
{
	text_file_revive(daemon, &dir_type, file);
	return true;
}

void dir_read(struct daemon *daemon, fuse_req_t req, uint64_t number, struct handle *handle,
	size_t size, off_t offset)
{
	struct text_file *dir = dir_of(handle);
	const struct text *names = &dir->text;
	const char *suffix = number == INODE_STATUS ? STATUS_SUFFIX : "";
	char reply[4096], name[NODE_NAME_MAX + sizeof(STATUS_SUFFIX)];
	size_t at = (size_t)offset, used = 0;

	if (offset == 0 || (!dir->stale && names->len == 0)
			? !text_file_renew(daemon, req, dir, dir_render)
			: !text_file_ready(dir, req, offset, dir_render, daemon))
		return;
	if (size > sizeof(reply))
		size = sizeof(reply);
	while (at < names->len) {
		const char *text = names->data + at;
		size_t next = at + strlen(text) + 1;
		struct stat st;

		kind_fill(daemon, number, text, &st);
		stpcpy(stpcpy(name, text), *text == '.' ? "" : suffix);
		size_t len =
			fuse_add_direntry(req, reply + used, size - used, name, &st, (off_t)next);

		if (len > size - used)
			break;
		used += len;
		at = next;
	}
	fuse_reply_buf(req, reply, used);
}
