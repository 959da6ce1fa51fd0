/* audit and audit.jsonl: the log as a stream that waits for the next event, and as a file that grows. */
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "audit_reader.h"
#include "fs/files/common/attr.h"
#include "fs/files/common/daemon.h"
#include "fs/files/common/errors.h"
#include "fs/system/proc/caller.h"
#include "fs/system/clock.h"
#include "fs/system/proc/process.h"
#include "fs/system/restart.h"
#include "fs/files/common/handle.h"
#include "fs/files/common/refusal.h"
#include "fs/files/common/request.h"

/* A read that waits at the end, or for a stalled disk. */
struct audit_read {
	struct request request;
	struct list link; /* daemon::reads */
	struct audit *audit;
	struct audit_ask ask;
	bool stalled;
	uint32_t wait; /* its entry, see carry_wait */
};

static const struct handle_type audit_type;

/* Returns a new reader, or NULL if there is no memory. */
static struct audit *audit_create(const struct carry_file *filled)
{
	struct audit *audit = calloc(1, sizeof(*audit));

	if (!audit)
		return NULL;
	handle_init(&audit->handle, &audit_type);
	list_init(&audit->polled);
	audit->filled = *filled;
	return audit;
}

/* Counts a reader of an inode, and keeps the log for it. */
static void reader_begin(struct daemon *daemon, struct audit *audit)
{
	struct inode *inode = inode_find(&daemon->inodes, audit->filled.inode);

	if (inode) {
		inode->base = audit->filled.base;
		inode->opens++;
	}
	audit_pin(daemon, audit, audit->filled.follow);
}

/* Returns true if an open should fail with ESTALE, so that the kernel looks the name up and tries again. After an upgrade
 * it may still know audit.jsonl by the fixed number. A bind mount keeps that number, so a second try is accepted. */
static bool is_stale(struct daemon *daemon, fuse_req_t req, uint64_t number)
{
	const int32_t tid = fuse_req_ctx(req)->pid + 1;

	if (number != INODE_AUDIT_JSONL || daemon->stale_tid == tid ||
		attr_log_base(daemon, number) == journal_first(&daemon->host.journal))
		return false;
	daemon->stale_tid = tid;
	return true;
}

/* The engine has answered whether one more may read. */
static void open_done(struct daemon *daemon, struct request *request, enum err err)
{
	struct audit *audit = container_of(request, struct audit, request);
	fuse_req_t req = request_take(request);

	if (err == OK) {
		audit->filled.base = attr_log_base(daemon, audit->filled.inode);
		reader_begin(daemon, audit);
		handle_reply_open(daemon, req, audit->unique, &audit->handle, &audit->filled);
	} else {
		refuse_inode(req, errno_of(err), DEED_OPEN, INODE_AUDIT);
		free(audit);
	}
}

static const struct request_type open_type = {.done = open_done};

void audit_open(struct daemon *daemon, fuse_req_t req, uint64_t number, struct fuse_file_info *fi)
{
	struct event event = {.kind = EVENT_ADMIT, .limit = LIMIT_READERS, .amount = 1, .name = ""};
	const struct carry_file filled = {
		.kind = CARRY_AUDIT, .inode = number, .follow = number == INODE_AUDIT};
	struct process *process;
	struct audit *audit;

	if ((fi->flags & O_ACCMODE) != O_RDONLY) {
		refuse_inode(req, EACCES, DEED_OPEN, INODE_AUDIT);
		return;
	}
	if (is_stale(daemon, req, number)) {
		fuse_reply_err(req, ESTALE);
		return;
	}
	if (!(audit = audit_create(&filled))) {
		fuse_reply_err(req, ENOMEM);
		return;
	}
	audit->unique = daemon->call.unique;
	audit->impatient = !filled.follow && (fi->flags & O_NONBLOCK);
	request_init(&audit->request, req, &open_type);
	event.who = request_actor(req, &process);
	event.request = &audit->request;
	audit->filled.uid = event.who.uid;
	host_step(&daemon->host, &event);
	process_put(process);
}

bool audit_revive(struct daemon *daemon, struct carry_file *file)
{
	struct event event = {
		.kind = EVENT_READMIT, .limit = LIMIT_READERS, .amount = 1, .who.uid = file->uid};
	struct audit *audit = audit_create(file);

	if (audit) {
		handle_revive(&audit->handle, file);
		reader_begin(daemon, audit);
	} else {
		server_restart();
	}
	host_step(&daemon->host, &event);
	return true;
}

static void read_free(struct daemon *daemon, struct audit_read *read)
{
	list_remove(&read->link);
	carry_wait_remove(&daemon->carry, read->wait);
	free(read);
}

/* Returns true if a read that the disk has refused fails instead of waiting. A disk that is only slow fails no read. */
static bool gives_up(const struct daemon *daemon, const struct audit *audit)
{
	return audit->impatient && journal_copy_stall_ms(&daemon->host.journal) > 0;
}

/* The read stays parked while the disk is stalled. */
static void read_done(struct daemon *daemon, struct request *request, enum err err)
{
	struct audit_read *read = container_of(request, struct audit_read, request);
	struct audit_bytes bytes = {0};

	if (err == OK)
		bytes = audit_fetch(daemon, read->audit, &read->ask);
	if ((read->stalled = bytes.stalled) && !daemon->stopping && !gives_up(daemon, read->audit))
		return;
	fuse_req_t req = request_take(request);

	if (err != OK)
		fuse_reply_err(req, err == ERR_INTERRUPTED ? EINTR : EIO);
	else if (bytes.stalled && !daemon->stopping)
		fuse_reply_err(req, EAGAIN);
	else
		audit_reply(read->audit, req, &read->ask, bytes);
	read_free(daemon, read);
}

static void read_interrupt(struct daemon *daemon, struct request *request)
{
	read_done(daemon, request, ERR_INTERRUPTED);
}

static const struct request_type read_type = {.done = read_done, .interrupt = read_interrupt};

/* Keeps a read until there is something to reply with. */
static void read_park(struct daemon *daemon, struct audit *audit, fuse_req_t req,
	const struct audit_ask *ask, bool stalled)
{
	struct audit_read *read = calloc(1, sizeof(*read));

	if (!read) {
		fuse_reply_err(req, ENOMEM);
		return;
	}
	read->audit = audit;
	read->ask = *ask;
	read->stalled = stalled;
	read->wait = carry_wait_add(&daemon->carry, daemon->call.unique);
	list_add_before(&daemon->reads, &read->link);
	request_init(&read->request, req, &read_type);
}

/* Returns true if splice(2) or sendfile(2) reads `audit` through the page cache. It would end after the history (fact 21),
 * whereas EINVAL makes programs fall back to read(2). A page fault looks the same, but an error would kill its process. */
static bool is_spliced(const struct daemon *daemon, const struct audit *audit, fuse_req_t req)
{
	return audit->filled.follow && daemon->call.cached &&
		!caller_may_map(fuse_req_ctx(req)->pid, daemon->orphans.device, INODE_AUDIT);
}

static void audit_read(struct daemon *daemon, struct handle *handle, fuse_req_t req, size_t size,
	off_t offset, int flags)
{
	struct audit *audit = container_of(handle, struct audit, handle);
	const struct audit_ask ask = {(uint64_t)offset, size, daemon->call.cached};

	if (is_spliced(daemon, audit, req)) {
		fuse_reply_err(req, EINVAL);
		return;
	}
	const struct audit_bytes bytes = audit_fetch(daemon, audit, &ask);

	if (daemon->stopping || !(bytes.stalled || (bytes.at_end && handle->file->follow)))
		audit_reply(audit, req, &ask, bytes);
	else if (bytes.stalled ? gives_up(daemon, audit) : (flags & O_NONBLOCK) != 0)
		fuse_reply_err(req, EAGAIN);
	else
		read_park(daemon, audit, req, &ask, bytes.stalled);
}

void audit_tell_since(
	struct daemon *daemon, const struct handle *handle, fuse_req_t req, const void *data)
{
	const struct journal *journal = &daemon->host.journal;
	int64_t since_ms;

	if (handle->type != &audit_type) {
		fuse_reply_err(req, ENOTTY);
		return;
	}
	memcpy(&since_ms, data, sizeof(since_ms));
	const uint64_t at = time_index_find(&journal->times, journal_first(journal), since_ms);
	const uint64_t offset = at > handle->file->base ? at - handle->file->base : 0;

	fuse_reply_ioctl(req, 0, &offset, sizeof(offset));
}

static void poll_forget(struct audit *audit)
{
	if (audit->poll)
		fuse_pollhandle_destroy(audit->poll);
	audit->poll = NULL;
	list_remove(&audit->polled);
}

static unsigned audit_poll(
	struct daemon *daemon, struct handle *handle, struct fuse_pollhandle *poll)
{
	struct audit *audit = container_of(handle, struct audit, handle);

	if (poll) {
		poll_forget(audit);
		audit->poll = poll;
		list_add_before(&daemon->polled, &audit->polled);
	}
	if (daemon->stopping || audit_has(daemon, audit, handle->file->expected))
		return POLLIN | POLLRDNORM;
	return 0;
}

static void audit_release(struct daemon *daemon, struct handle *handle)
{
	struct audit *audit = container_of(handle, struct audit, handle);
	struct event event = {.kind = EVENT_DISMISS,
		.limit = LIMIT_READERS,
		.amount = 1,
		.who.uid = audit->filled.uid};
	struct inode *inode = inode_find(&daemon->inodes, audit->filled.inode);

	if (inode)
		inode->opens--;
	if (!daemon->stopping)
		host_step(&daemon->host, &event);
	list_each(item, following, &daemon->reads) /* the kernel never leaves any */
	{
		struct audit_read *read = container_of(item, struct audit_read, link);

		if (read->audit == audit)
			read_interrupt(daemon, &read->request);
	}
	poll_forget(audit);
	journal_unpin(&daemon->host.journal, &audit->pin);
	text_finish(&audit->missed);
	free(audit);
}

void audit_wake(struct daemon *daemon)
{
	if (daemon->woken == daemon->host.journal.sealed && !daemon->stopping)
		return;
	daemon->woken = daemon->host.journal.sealed;
	daemon->logged_ms = clock_now().wall_ms;
	list_each(item, following, &daemon->reads) {
		struct audit_read *read = container_of(item, struct audit_read, link);

		if (daemon->stopping || read->stalled ||
			audit_has(daemon, read->audit, read->ask.offset))
			read_done(daemon, &read->request, OK);
	}
	list_each(item, following, &daemon->polled) {
		struct audit *audit = container_of(item, struct audit, polled);

		fuse_lowlevel_notify_poll(audit->poll);
		poll_forget(audit);
	}
}

static const struct handle_type audit_type = {
	.read = audit_read,
	.poll = audit_poll,
	.release = audit_release,
};
