/* See plain_shared.h. */
#include "plain_shared.h"

#include <errno.h>
#include <stdlib.h>

#include "fs/files/common/daemon.h"
#include "fs/files/common/errors.h"
#include "file_lock.h"
#include "fs/system/process.h"
#include "fs/files/common/request.h"

enum reply { REPLY_DONE, REPLY_ENTRY, REPLY_ATTR, REPLY_WRITE, REPLY_OPEN, REPLY_CREATE };

/* A request that waits for its commit. */
struct sharing {
	struct request request;
	enum reply reply;
	uint64_t unique;
	uint64_t inode;   /* of its file, or of the folder of `name` */
	size_t size;      /* of a write */
	int flags;        /* of an open */
	struct stat attr; /* of SETATTR, as `to_set` */
	int to_set;
	char name[NODE_NAME_MAX + 1];
};

static const struct request_type sharing_type;

static void sharing_ask(struct daemon *daemon, fuse_req_t req, const struct sharing *form,
	struct proposal *proposal)
{
	struct sharing *sharing = daemon->stopping ? NULL : malloc(sizeof(*sharing));
	struct event *event = &proposal->event;
	struct process *process;

	if (!sharing) {
		fuse_reply_err(req, daemon->stopping ? ESHUTDOWN : ENOMEM);
		return;
	}
	*sharing = *form;
	request_init(&sharing->request, req, &sharing_type);
	event->request = &sharing->request;
	event->who = request_actor(req, &process);
	event->who.privileged = event->kind == EVENT_CHANGE && request_privileged(daemon, req);
	uplink_propose(&daemon->host, proposal);
	process_put(process);
}

static void edit_ask(
	struct daemon *daemon, fuse_req_t req, const struct sharing *form, struct proposal edit)
{
	const struct change change = {.node = plain_number(form->inode)};

	edit.event.kind = EVENT_WRITE;
	edit.event.change = &change;
	sharing_ask(daemon, req, form, &edit);
}

/* Opens the file that another host created first. After ESTALE the kernel looks the name up again. */
static void rival_open(struct daemon *daemon, fuse_req_t req, struct sharing *sharing)
{
	struct node *node = plain_named(daemon, sharing->inode, sharing->name);
	const int err = node && node->type == NODE_FILE
		? plain_may_open(daemon, req, plain_inode(node), sharing->flags)
		: ESTALE;

	if (!node || err != 0) {
		fuse_reply_err(req, err);
	} else if ((sharing->flags & O_TRUNC) && node->size > 0) {
		sharing->inode = plain_inode(node);
		sharing->name[0] = '\0';
		/* The kernel's numbers are even, so the next one is free for a second ticket. */
		daemon->host.call.unique = claim_number(sharing->unique) + 1;
		daemon->call.noted = (struct carry_request){.unique = sharing->unique};
		daemon->host.call.relies = 0;
		edit_ask(daemon, req, sharing, (struct proposal){.edit = EDIT_TRUNCATE});
	} else {
		plain_reply_open(daemon, req, sharing->unique, node, true);
	}
}

static void sharing_reply(struct daemon *daemon, fuse_req_t req, const struct sharing *sharing)
{
	struct node *node = node_find(daemon->host.engine, daemon->call.token);

	if (sharing->reply == REPLY_DONE)
		fuse_reply_err(req, 0);
	else if (sharing->reply == REPLY_WRITE)
		fuse_reply_write(req, sharing->size);
	else if (sharing->reply == REPLY_ATTR)
		plain_getattr(daemon, req, sharing->inode);
	else if (!node)
		fuse_reply_err(req, ESTALE);
	else if (sharing->reply == REPLY_ENTRY)
		plain_reply_entry(daemon, req, node);
	else
		plain_reply_open(
			daemon, req, sharing->unique, node, sharing->reply == REPLY_CREATE);
}

/* Does a request once more, whose file was removed before the commit and is kept for the kernel. */
static void sharing_repeat(struct daemon *daemon, fuse_req_t req, struct sharing *sharing)
{
	if (sharing->reply == REPLY_OPEN)
		plain_open(daemon, req, sharing->unique, sharing->inode, sharing->flags);
	else
		plain_setattr(daemon, req, sharing->inode, &sharing->attr, sharing->to_set, NULL);
}

static void sharing_done(struct daemon *daemon, struct request *request, enum err err)
{
	struct sharing *sharing = container_of(request, struct sharing, request);
	fuse_req_t req = request_take(request);

	if (err == OK)
		sharing_reply(daemon, req, sharing);
	else if (err == ERR_EXISTS && sharing->reply == REPLY_CREATE && !(sharing->flags & O_EXCL))
		rival_open(daemon, req, sharing);
	else if (err == ERR_LOST &&
		(sharing->reply == REPLY_OPEN || sharing->reply == REPLY_ATTR) &&
		!inode_node(daemon, sharing->inode) && inode_known(daemon, sharing->inode))
		sharing_repeat(daemon, req, sharing);
	else if (err == ERR_FENCED)
		lock_refuse(daemon, req, EIO, DEED_WRITE, sharing->inode);
	else
		plain_refuse(daemon, req, errno_of(err), sharing->inode,
			sharing->name[0] ? sharing->name : NULL);
	free(sharing);
}

static const struct request_type sharing_type = {.done = sharing_done};

/* Returns a request about the name in a change, or about its file if it has none. */
static struct sharing sharing_of(
	const struct daemon *daemon, enum reply reply, const struct change *change)
{
	const struct node *node = node_find(
		daemon->host.engine, change->at.folder ? change->at.folder : change->node);
	struct sharing sharing = {
		.reply = reply, .unique = daemon->call.unique, .inode = plain_inode(node)};

	strcpy(sharing.name, change->at.name);
	return sharing;
}

void shared_change(struct daemon *daemon, fuse_req_t req, enum record_kind kind,
	const struct change *change, const char *target)
{
	const bool names = kind == RECORD_CREATE || kind == RECORD_LINK;
	const struct sharing form = sharing_of(daemon, names ? REPLY_ENTRY : REPLY_DONE, change);
	struct proposal proposal = {
		.event = {.kind = EVENT_CHANGE, .record = kind, .change = change},
		.data = {target, target ? strlen(target) : 0}};

	sharing_ask(daemon, req, &form, &proposal);
}

void shared_setattr(struct daemon *daemon, fuse_req_t req, const struct change *change,
	const struct stat *attr, int to_set)
{
	struct sharing form = sharing_of(daemon, REPLY_ATTR, change);
	struct proposal proposal = {
		.event = {.kind = EVENT_CHANGE, .record = RECORD_CHANGE, .change = change},
		.sets = (to_set & FUSE_SET_ATTR_MODE ? SETS_MODE : 0) |
			(to_set & FUSE_SET_ATTR_UID ? SETS_UID : 0) |
			(to_set & FUSE_SET_ATTR_GID ? SETS_GID : 0) |
			(to_set & FUSE_SET_ATTR_ATIME ? SETS_ATIME : 0) |
			(to_set & FUSE_SET_ATTR_MTIME ? SETS_MTIME : 0)};

	form.attr = *attr;
	form.to_set = to_set;
	sharing_ask(daemon, req, &form, &proposal);
}

void shared_create(struct daemon *daemon, fuse_req_t req, const struct change *change, int flags)
{
	struct sharing form = sharing_of(daemon, REPLY_CREATE, change);
	struct proposal proposal = {
		.event = {.kind = EVENT_CHANGE, .record = RECORD_CREATE, .change = change}};

	form.flags = flags;
	sharing_ask(daemon, req, &form, &proposal);
}

void shared_open(struct daemon *daemon, fuse_req_t req, uint64_t inode, int flags)
{
	const struct sharing form = {
		.reply = REPLY_OPEN, .unique = daemon->call.unique, .inode = inode, .flags = flags};

	edit_ask(daemon, req, &form,
		(struct proposal){.edit = flags & O_TRUNC ? EDIT_TRUNCATE : EDIT_OPEN});
}

void shared_edit(struct daemon *daemon, fuse_req_t req, uint64_t inode, const struct handle *handle,
	struct proposal *edit)
{
	const struct sharing form = {
		.reply = edit->edit == EDIT_TRUNCATE ? REPLY_ATTR : REPLY_WRITE,
		.inode = inode,
		.size = edit->data.len,
		.attr.st_size = (off_t)edit->offset,
		.to_set = FUSE_SET_ATTR_SIZE};

	if (handle && handle->file->locked)
		edit->event.locker = locker_of(daemon, handle->file);
	edit_ask(daemon, req, &form, *edit);
}
