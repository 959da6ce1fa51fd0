/* leases/<spec>: creating or truncating takes a lease, writing or touching renews it, reading shows it. */
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>

#include "fs/files/common/attr.h"
#include "core/base/duration.h"
#include "fs/files/common/daemon.h"
#include "fs/files/common/errors.h"
#include "fs/system/process.h"
#include "fs/system/restart.h"
#include "fs/files/common/handle.h"
#include "fs/files/common/refusal.h"
#include "fs/files/common/request.h"
#include "fs/files/common/sizes.h"
#include "fs/files/common/text_file.h"
#include "fs/files/common/wait.h"
#include "fs/system/users.h"

/* An open of a lease; while the engine is asked, a request. */
struct lease_file {
	struct handle handle;
	struct request request;
	uint64_t unique; /* of the kernel's request */
	uint64_t id;     /* of the claim that it asks for, or that writing renews; 0: it may not */
	uint64_t inode;  /* 0: the kernel waits for an entry too */
	uint32_t wait;   /* the entry of a request that may wait, see carry_wait; else 0 */
	unsigned writes; /* that are on their way */
	bool taking; /* this descriptor took the lease: a command that is refused gives it back */
	bool readable;
	struct text line; /* what a reader sees: the lease as it was at the open */
	char text[];      /* the file's name */
};

static const struct handle_type lease_type;

static void lease_file_free(struct lease_file *file)
{
	text_finish(&file->line);
	free(file);
}

/* Replies that the file is open. */
static void lease_reply(struct daemon *daemon, struct lease_file *file, fuse_req_t req)
{
	struct carry_file filled = {.kind = CARRY_LEASE,
		.inode = file->inode,
		.token = engine_token(daemon->host.engine, file->id),
		.claim = file->id,
		.taking = file->taking};
	struct fuse_entry_param entry;

	if (file->inode) {
		handle_reply_open(daemon, req, file->unique, &file->handle, &filled);
	} else if (entry_fill(daemon, INODE_LEASES, file->text, strlen(file->text), &entry)) {
		filled.inode = entry.ino;
		handle_reply_create(daemon, req, file->unique, &entry, &file->handle, &filled);
	} else {
		fuse_reply_err(req, ENOMEM);
		lease_file_free(file);
	}
}

/* Makes the text that a reader sees: its own lease, else all that its spec means. Returns false if there is no memory. */
static bool lease_show(const struct daemon *daemon, struct lease_file *file)
{
	const struct view view = daemon_view(daemon);
	struct spec spec;

	lease_parse(file->text, strlen(file->text), &spec);
	if (!view_hold(&view, file->id, &file->line))
		view_lease(&view, &spec, &file->line);
	return !file->line.failed;
}

/* Finds the lease that the opener has now. It is the claim of this request, unless that has renewed an earlier one. */
static void lease_identify(struct daemon *daemon, struct lease_file *file, fuse_req_t req)
{
	const struct engine *engine = daemon->host.engine;
	const uint32_t uid = fuse_req_ctx(req)->uid;
	struct spec spec;

	lease_parse(file->text, strlen(file->text), &spec);
	file->taking &= engine_holds(engine, daemon->call.claim);
	file->id = file->taking ? daemon->call.claim
				: engine_own_lease(engine, spec.names, uid,
					  spec.owner[0] ? spec.owner : user_name(uid));
}

/* Replies that the opener has the lease. A reader gets the line of its own lease, or nothing if there is no memory for that. */
static void lease_grant(struct daemon *daemon, struct lease_file *file, fuse_req_t req)
{
	if (file->readable && !lease_show(daemon, file))
		text_finish(&file->line);
	lease_reply(daemon, file, req);
}

static void lease_refuse(struct daemon *daemon, struct lease_file *file, fuse_req_t req, int error)
{
	const uint64_t since_ns = file->wait ? daemon->carry.waits[file->wait].since_ns : 0;

	refuse(req, error,
		&(struct asked){
			DEED_OPEN, INODE_LEASES, file->text, .since_ns = since_ns & ~CARRY_MARKS});
	lease_file_free(file);
}

/* The engine has answered whether the opener has the lease. */
static void lease_done(struct daemon *daemon, struct request *request, enum err err)
{
	struct lease_file *file = container_of(request, struct lease_file, request);
	fuse_req_t req = request_take(request);
	const uint32_t wait = file->wait;

	if (err == ERR_INTERRUPTED)
		wait_pause(daemon, wait, file->inode, MODE_EXCLUSIVE, req);
	if (err == ERR_NO_MEMORY && wait && daemon->revival)
		server_restart();
	if (err == OK) {
		lease_identify(daemon, file, req);
		lease_grant(daemon, file, req);
	} else {
		lease_refuse(daemon, file, req, errno_of(err));
	}
	carry_wait_remove(&daemon->carry, wait);
}

static uint64_t lease_unique(const struct daemon *daemon, const struct request *request)
{
	(void)daemon;
	return container_of(request, const struct lease_file, request)->unique;
}

static void lease_interrupt(struct daemon *daemon, struct request *request)
{
	struct event event = {.kind = EVENT_INTERRUPT,
		.id = container_of(request, struct lease_file, request)->id};

	host_step(&daemon->host, &event);
}

static const struct request_type lease_request = {.done = lease_done, .unique = lease_unique};
static const struct request_type waiting_request = {
	.done = lease_done, .unique = lease_unique, .interrupt = lease_interrupt};

/* Fills in the sender of an event about a lease, with the label of `spec`. The caller puts the process after the step. */
static struct process *lease_actor(
	struct event *event, const struct spec *spec, struct request *request)
{
	struct process *process;

	event->spec = spec;
	event->request = request;
	event->who = request_actor(request->req, &process);
	if (spec->owner[0])
		event->who.owner = spec->owner;
	return process;
}

void lease_complete(const struct daemon *daemon, struct spec *spec)
{
	if (spec->ttl_ms == TIME_NONE)
		spec->ttl_ms = daemon->options.lease_ttl_ms;
}

/* Asks the engine: for the lease, or whether it is the opener's own. */
static void lease_ask(
	struct daemon *daemon, struct lease_file *file, fuse_req_t req, const struct spec *spec)
{
	struct event event = {.kind = file->taking ? EVENT_LEASE_TAKE : EVENT_LEASE_OPEN};
	struct process *process;

	if (file->taking) {
		event.hold = HOLD_LEASE;
		event.id = file->id = daemon_claim(daemon);
	}
	request_init(&file->request, req, file->wait ? &waiting_request : &lease_request);
	process = lease_actor(&event, spec, &file->request);
	if (file->wait)
		wait_ask(daemon, file->wait, file->inode, &event);
	else
		host_step(&daemon->host, &event);
	process_put(process);
}

static void lease_take(
	struct daemon *daemon, struct lease_file *file, fuse_req_t req, struct spec *spec)
{
	const struct carry_promise *promise = request_promised(daemon);

	lease_complete(daemon, spec);
	if (promise && promise->token) { /* it was taken, and the server died before it said so */
		file->id = engine_replayed(promise->token);
		lease_grant(daemon, file, req);
	} else if (spec_conflict(spec, true)) {
		lease_refuse(daemon, file, req, EINVAL);
	} else if (spec->timeout_ms > 0 && !(file->wait = wait_enter(daemon))) {
		lease_refuse(daemon, file, req, ENOLCK);
	} else {
		lease_ask(daemon, file, req, spec);
	}
}

/* Opens the leases of a name for reading. A spec that may wait exists even if there are none. */
static void lease_look(
	struct daemon *daemon, struct lease_file *file, fuse_req_t req, const struct spec *spec)
{
	if (spec->timeout_ms > 0 && !engine_lease(daemon->host.engine, spec->names))
		lease_refuse(daemon, file, req, ENOENT);
	else if (!lease_show(daemon, file))
		lease_refuse(daemon, file, req, ENOMEM);
	else
		lease_reply(daemon, file, req);
}

/* A file for this open; NULL when there is no memory. */
static struct lease_file *lease_file_create(const char *text, uint64_t inode)
{
	struct lease_file *file = calloc(1, sizeof(*file) + strlen(text) + 1);

	if (!file)
		return NULL;
	handle_init(&file->handle, &lease_type);
	strcpy(file->text, text);
	file->inode = inode;
	return file;
}

void lease_file_open(struct daemon *daemon, fuse_req_t req, const char *text, uint64_t inode,
	const struct fuse_file_info *fi)
{
	const int mode = fi->flags & O_ACCMODE;
	const bool takes = fi->flags & (O_TRUNC | (inode ? 0 : O_EXCL));
	const int error = daemon->stopping ? ESHUTDOWN : !inode && !takes ? ENOENT : 0;
	struct lease_file *file = error ? NULL : lease_file_create(text, inode);
	struct spec spec;

	if (!file && !error && daemon->call.requeued) /* a waiter must not notice */
		server_restart();
	if (!file) {
		refuse(req, error ? error : ENOMEM, &(struct asked){DEED_OPEN, INODE_LEASES, text});
		carry_wait_remove(&daemon->carry, daemon->call.requeued);
		return;
	}
	file->unique = daemon->call.unique;
	file->taking = takes;
	file->readable = mode != O_WRONLY;
	lease_parse(text, strlen(text), &spec);
	if (takes && (!inode || (fi->flags & O_NONBLOCK))) /* a create would block the folder */
		spec.timeout_ms = 0;
	if (takes)
		lease_take(daemon, file, req, &spec);
	else if (mode == O_RDONLY)
		lease_look(daemon, file, req, &spec);
	else
		lease_ask(daemon, file, req, &spec);
}

bool lease_file_revive(struct daemon *daemon, struct carry_file *kept)
{
	const struct inode *inode = inode_find(&daemon->inodes, kept->inode);
	struct lease_file *file;

	if (!inode)
		return false;
	if (!(file = lease_file_create(inode->text, kept->inode)))
		server_restart();
	file->id = daemon->host.backend->adopt(&daemon->host, kept, NULL);
	if (!lease_show(daemon, file))
		server_restart();
	file->taking = kept->taking;
	handle_revive(&file->handle, kept);
	size_revived(daemon, &file->handle, file->line.len);
	return true;
}

static void lease_read(struct daemon *daemon, struct handle *handle, fuse_req_t req, size_t size,
	off_t offset, int flags)
{
	(void)daemon;
	(void)flags;
	reply_part(req, &container_of(handle, struct lease_file, handle)->line, size, offset);
}

/* A command that is on its way. */
struct lease_write {
	struct request request;
	struct lease_file *file; /* the kernel does not close it before the reply */
	uint64_t unique;         /* of the kernel's request */
	size_t size;
};

/* `data` is what was written, or NULL once it was understood. */
static void write_reply(struct daemon *daemon, struct lease_file *file, fuse_req_t req,
	enum err err, const char *data, size_t size)
{
	struct event event = {.kind = EVENT_CLOSE, .id = file->id};

	if (err == OK) {
		fuse_reply_write(req, size);
		return;
	}
	if (file->taking)
		host_step(&daemon->host, &event);
	refuse(req, errno_of(err),
		&(struct asked){DEED_WRITE, INODE_LEASES, file->text, data, size});
}

static void write_done(struct daemon *daemon, struct request *request, enum err err)
{
	struct lease_write *write = container_of(request, struct lease_write, request);

	write->file->writes--;
	write_reply(daemon, write->file, request_take(request), err, NULL, write->size);
	free(write);
}

static uint64_t write_unique(const struct daemon *daemon, const struct request *request)
{
	(void)daemon;
	return container_of(request, const struct lease_write, request)->unique;
}

static const struct request_type write_request = {.done = write_done, .unique = write_unique};

/* Reads a TTL; an empty line is the one there is. */
static enum err ttl_parse(const char *data, size_t size, uint64_t *ttl_ms)
{
	size_t len = blanks_trim(&data, size);

	*ttl_ms = TIME_NONE;
	if (len > 0 && (duration_parse(data, len, ttl_ms) != OK || *ttl_ms == 0))
		return ERR_INVALID;
	return OK;
}

static void lease_write(
	struct daemon *daemon, struct handle *handle, fuse_req_t req, const char *data, size_t size)
{
	struct lease_file *file = container_of(handle, struct lease_file, handle);
	struct event event = {.kind = EVENT_RENEW, .id = file->id};
	struct lease_write *write = calloc(1, sizeof(*write));
	enum err err = ttl_parse(data, size, &event.ttl_ms);

	if (err == OK && daemon->stopping)
		err = ERR_STOPPING;
	if (err == OK && !write)
		err = ERR_NO_MEMORY;
	if (err != OK) {
		free(write);
		write_reply(daemon, file, req, err, data, size);
		return;
	}
	write->file = file;
	write->unique = daemon->call.unique;
	write->size = size;
	file->writes++;
	request_init(&write->request, req, &write_request);
	if (request_promised(daemon)) {
		write_done(daemon, &write->request, OK);
		return;
	}
	event.request = &write->request;
	host_step(&daemon->host, &event);
}

static void lease_release(struct daemon *daemon, struct handle *handle)
{
	struct lease_file *file = container_of(handle, struct lease_file, handle);

	if (file->writes) /* the kernel never closes it before the reply; nothing depends on that */
		host_flush(&daemon->host);
	lease_file_free(file);
}

static size_t lease_len(const struct handle *handle)
{
	return container_of(handle, const struct lease_file, handle)->line.len;
}

static const struct handle_type lease_type = {
	.text_len = lease_len,
	.read = lease_read,
	.write = lease_write,
	.release = lease_release,
};

/* A setting of times that is on its way. */
struct touch {
	struct request request;
	uint64_t number;
};

static void touch_done(struct daemon *daemon, struct request *request, enum err err)
{
	struct touch *touch = container_of(request, struct touch, request);
	fuse_req_t req = request_take(request);
	struct stat st;

	if (err == OK && attr_fill(daemon, touch->number, &st))
		fuse_reply_attr(req, &st, 0);
	else
		refuse_inode(req, err == OK ? ESTALE : errno_of(err), DEED_WRITE, touch->number);
	free(touch);
}

static const struct request_type touch_request = {.done = touch_done};

void lease_touch(struct daemon *daemon, fuse_req_t req, const struct inode *inode)
{
	struct touch *touch = calloc(1, sizeof(*touch));
	struct event event = {.kind = EVENT_LEASE_RENEW, .ttl_ms = TIME_NONE};
	struct process *process;
	struct spec spec;

	if (!touch || daemon->stopping) {
		fuse_reply_err(req, touch ? ESHUTDOWN : ENOMEM);
		free(touch);
		return;
	}
	lease_parse(inode->text, strlen(inode->text), &spec);
	touch->number = inode->number;
	request_init(&touch->request, req, &touch_request);
	process = lease_actor(&event, &spec, &touch->request);
	host_step(&daemon->host, &event);
	process_put(process);
}
