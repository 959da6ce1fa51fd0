/* See handle.h: what open files of every kind have in common. */
#include "handle.h"

#include <errno.h>

#include "daemon.h"
#include "fs/system/fuse/libfuse.h"
#include "fs/system/fuse/wire.h"
#include "sizes.h"

void handle_init(struct handle *handle, const struct handle_type *type)
{
	handle->type = type;
	handle->file = NULL;
}

struct handle *handle_find(const struct daemon *daemon, uint64_t fh)
{
	const struct carry_file *file = carry_file_find(&daemon->carry, fh);

	return file ? file->handle : NULL;
}

void handle_revive(struct handle *handle, struct carry_file *file)
{
	handle->file = file;
	file->handle = handle;
}

/* Enters the file into the table that outlives us. What the kernel is to call it; 0: there are too many. */
static uint64_t handle_enter(struct daemon *daemon, uint64_t unique, struct handle *handle,
	const struct carry_file *filled)
{
	struct carry_file *file = carry_file_add(&daemon->carry, filled, unique);

	handle->file = file;
	if (!file)
		return 0;
	file->handle = handle;
	if (handle->type->text_len)
		size_opened(daemon, handle, handle->type->text_len(handle));
	return carry_file_number(&daemon->carry, file);
}

/* What becomes of the handle by whether the reply arrived. */
static void handle_opened(struct daemon *daemon, struct handle *handle, int err)
{
	if (err != 0) {
		handle->file->undelivered = true;
		daemon->undelivered++;
	}
	handle->file->unique = 0;
}

/* There is no room for one more open file: nobody gets it. */
static void handle_refuse(struct daemon *daemon, fuse_req_t req, struct handle *handle)
{
	fuse_reply_err(req, ENFILE);
	handle_release(daemon, handle);
}

/* Tells the kernel how to use an open file. It reports each close (fact 18) only for files in run/ and files/, and for a hold
 * that takes its opener's exit code. The reads and writes of the former use the page cache only if shared mappings need that,
 * because it keeps refused writes (fact 29). */
static struct libfuse_open open_info(struct daemon *daemon, uint64_t unique, struct handle *handle,
	const struct carry_file *filled)
{
	const struct carry_head *head = daemon->carry.head;
	const bool plain = filled->kind == CARRY_NODE;
	const bool cached = plain && daemon->host.backend->kernel_caches;

	return (struct libfuse_open){.fh = handle_enter(daemon, unique, handle, filled),
		.direct_io = !cached || wire_maps_direct(head->init, head->init_len),
		.noflush = !plain && !(filled->kind == CARRY_HOLD && filled->takes_exit),
		.keep_cache = cached};
}

bool handle_reply_open(struct daemon *daemon, fuse_req_t req, uint64_t unique,
	struct handle *handle, const struct carry_file *filled)
{
	const struct libfuse_open file = open_info(daemon, unique, handle, filled);

	if (file.fh)
		handle_opened(daemon, handle, libfuse_reply_open(req, &file));
	else
		handle_refuse(daemon, req, handle);
	return file.fh != 0;
}

void handle_reply_create(struct daemon *daemon, fuse_req_t req, uint64_t unique,
	const struct fuse_entry_param *entry, struct handle *handle,
	const struct carry_file *filled)
{
	const struct libfuse_open file = open_info(daemon, unique, handle, filled);

	if (file.fh)
		handle_opened(daemon, handle, libfuse_reply_create(req, entry, &file));
	else
		handle_refuse(daemon, req, handle);
}

struct carry_file *handle_release(struct daemon *daemon, struct handle *handle)
{
	struct carry_file *file = handle->file;

	if (file && file->locked)
		daemon->locks_release(daemon, file);
	if (file && handle->type->text_len)
		size_closed(daemon, handle);
	if (file)
		file->handle = NULL;
	handle->type->release(daemon, handle);
	return file;
}

struct handle *handle_next(const struct daemon *daemon, uint64_t *at)
{
	const struct carry *carry = &daemon->carry;

	while (++*at < carry->head->n_files)
		if (carry->entries[*at].file.kind != CARRY_NONE && carry->entries[*at].file.handle)
			return carry->entries[*at].file.handle;
	return NULL;
}

void undelivered_close(struct daemon *daemon)
{
	struct handle *handle;

	for (uint64_t at = 0; daemon->undelivered && (handle = handle_next(daemon, &at));) {
		if (!handle->file->undelivered)
			continue;
		carry_file_remove(&daemon->carry, handle_release(daemon, handle));
		daemon->undelivered--;
	}
}

void handles_close(struct daemon *daemon)
{
	struct handle *handle;

	for (uint64_t at = 0; (handle = handle_next(daemon, &at));)
		handle_release(daemon, handle);
}
