/* Creates, links, renames and removes files in run/ and files/. */
#include <errno.h>
#include <string.h>

#include "fs/files/common/daemon.h"
#include "fs/system/proc/proc.h"
#include "plain_request.h"
#include "fs/files/common/refusal.h"

#define NOREPLACE 1 /* RENAME_NOREPLACE of renameat2(2) */
#define EXCHANGE 2  /* RENAME_EXCHANGE */

/* Returns true if the file "why" should explain this error. The other errors mean the same as on any file system. */
static bool needs_reason(int err, const struct node *folder)
{
	if (folder->number == NODE_DECLARED && err != ENOENT)
		return true;
	return err == EFBIG || err == ENOSPC || err == EDQUOT || err == EXDEV || err == EPERM ||
		err == EIO || err == EACCES;
}

void plain_refuse(
	const struct daemon *daemon, fuse_req_t req, int err, uint64_t inode, const char *name)
{
	const struct node *folder = inode_node(daemon, inode);
	char path[PATH_ROOM];

	if (folder && !name && !list_empty(&folder->names)) {
		const struct dentry *entry = container_of(folder->names.next, struct dentry, same);

		folder = entry->folder;
		name = entry->name;
	}
	if (!folder || !name || !needs_reason(err, folder)) {
		fuse_reply_err(req, err);
		return;
	}
	node_path(folder, name, path);
	refuse(req, err,
		&(struct asked){.deed = entry_find(folder, name) ? DEED_CHANGE : DEED_OPEN,
			.dir = folder->number == NODE_DECLARED ? DIR_DECLARED : DIR_FILES,
			.name = path});
}

/* Fills in the location of a name to create or remove. Returns 0 or an errno. */
static int place_fill(const struct daemon *daemon, fuse_req_t req, uint64_t folder,
	const char *name, struct location *place)
{
	const struct node *node = inode_node(daemon, folder);

	if (!inode_is_node(folder))
		return EXDEV;
	if (strlen(name) > NODE_NAME_MAX)
		return ENAMETOOLONG;
	place->folder = node ? node->number : 0;
	strcpy(place->name, name);
	return node ? plain_may(daemon, req, folder, MAY_WRITE | MAY_SEARCH) : ENOENT;
}

/* Sets the group of a new file: the folder's if that has the set-group-ID bit, else the user's. */
static void rights_fill(const struct daemon *daemon, fuse_req_t req, struct change *change)
{
	const struct node *folder = node_find(daemon->host.engine, change->at.folder);
	const bool inherits = folder && (folder->mode & S_ISGID);

	change->gid = inherits ? folder->gid : fuse_req_ctx(req)->gid;
	if (inherits && change->type == NODE_FOLDER)
		change->mode |= S_ISGID;
}

struct node *plain_named(const struct daemon *daemon, uint64_t folder, const char *name)
{
	const struct node *node = inode_node(daemon, folder);
	const struct dentry *entry = node ? entry_find(node, name) : NULL;

	return entry ? entry->node : NULL;
}

void plain_names(const struct daemon *daemon, uint64_t folder, struct text *names)
{
	const struct node *node = inode_node(daemon, folder);
	const struct dentry *entry = node ? entry_next(node, "") : NULL;

	for (; entry; entry = entry_next(node, entry->name))
		text_add(names, entry->name, strlen(entry->name) + 1);
}

int plain_prepare(struct daemon *daemon, fuse_req_t req, uint64_t folder, const char *name,
	struct change *change)
{
	const int err = place_fill(daemon, req, folder, name, &change->at);

	if (err != 0)
		return err;
	const struct process_id patron = proc_patron(fuse_req_ctx(req)->pid);

	change->for_pid = patron.pid;
	change->for_start_ns = patron.start_ns;
	rights_fill(daemon, req, change);
	return 0;
}

/* Carries out a change that gives a file the name `name` in `folder`. If `err` is not 0, replies with that error
 * instead. */
static void name_give(struct daemon *daemon, fuse_req_t req, int err, uint64_t folder,
	const char *name, const struct change *change, struct proposal *proposal)
{
	if (err != 0)
		plain_refuse(daemon, req, err, folder, name);
	else
		plain_change(daemon, req, &(struct plain_request){.reply = REPLY_ENTRY}, change,
			proposal);
}

void plain_make(struct daemon *daemon, fuse_req_t req, uint64_t folder, const char *name,
	enum node_type type, mode_t mode)
{
	struct change change = {.type = type, .mode = mode & 07777};
	const int err = plain_prepare(daemon, req, folder, name, &change);

	name_give(daemon, req, err, folder, name, &change,
		&(struct proposal){.event.record = RECORD_CREATE});
}

void plain_symlink(struct daemon *daemon, fuse_req_t req, uint64_t folder, const char *name,
	const char *target)
{
	struct change change = {.type = NODE_LINK, .mode = 0777, .size = strlen(target)};
	const int err = plain_prepare(daemon, req, folder, name, &change);

	name_give(daemon, req, err, folder, name, &change,
		&(struct proposal){
			.event.record = RECORD_CREATE, .data = {target, strlen(target)}});
}

void plain_link(
	struct daemon *daemon, fuse_req_t req, uint64_t inode, uint64_t folder, const char *name)
{
	const struct node *of = inode_node(daemon, inode);
	struct change change = {.node = of ? of->number : 0};
	int err = inode_is_node(inode) ? place_fill(daemon, req, folder, name, &change.at) : EXDEV;

	/* As with fs.protected_hardlinks, users cannot link others' symbolic links, nor files that they may not read and write. */
	if (err == 0 && of && of->uid != fuse_req_ctx(req)->uid &&
		((of->type == NODE_LINK && fuse_req_ctx(req)->uid != 0) ||
			plain_may(daemon, req, inode, MAY_READ | MAY_WRITE) != 0))
		err = EPERM;
	name_give(daemon, req, err, folder, name, &change,
		&(struct proposal){.event.record = RECORD_LINK});
}

/* Checks that the user may remove or replace the name at `place`, if that name exists. `moves` is true if its file
 * moves to another folder. Returns 0 or an errno. */
static int may_take(
	const struct daemon *daemon, fuse_req_t req, const struct location *place, bool moves)
{
	const struct node *folder = node_find(daemon->host.engine, place->folder);
	const struct dentry *entry = folder ? entry_find(folder, place->name) : NULL;
	const uid_t uid = fuse_req_ctx(req)->uid;

	if (!entry || uid == 0)
		return 0;
	if ((folder->mode & S_ISVTX) && uid != folder->uid && uid != entry->node->uid)
		return EPERM;
	/* Moving a folder changes its "..", which requires the right to write to it. */
	return moves && entry->node->type == NODE_FOLDER
		? plain_may(daemon, req, plain_inode(entry->node), MAY_WRITE)
		: 0;
}

/* Carries out a removal or a rename. `place` is the name that is removed or replaced, and need not exist. */
static void name_take(struct daemon *daemon, fuse_req_t req, enum record_kind kind,
	struct change *change, const struct location *place)
{
	const struct node *folder = node_find(daemon->host.engine, place->folder);
	const struct dentry *entry = entry_find(folder, place->name);
	struct plain_request request = {.reply = REPLY_DONE,
		.loser = entry ? entry->node->number : 0,
		.in_run = node_is_in_run(folder)};

	change->open = entry && entry->node->opens > 0;
	plain_change(daemon, req, &request, change, &(struct proposal){.event.record = kind});
}

void plain_remove(struct daemon *daemon, fuse_req_t req, uint64_t folder, const char *name,
	enum node_type type)
{
	struct change change = {.type = type};
	int err = place_fill(daemon, req, folder, name, &change.at);

	if (err == 0)
		err = may_take(daemon, req, &change.at, false);
	if (err == 0)
		name_take(daemon, req, RECORD_REMOVE, &change, &change.at);
	else
		plain_refuse(daemon, req, err, folder, name);
}

void plain_rename(struct daemon *daemon, fuse_req_t req, uint64_t folder, const char *name,
	uint64_t to, const char *new_name, unsigned flags)
{
	struct change change = {.exchange = flags == EXCHANGE, .keep = flags == NOREPLACE};
	int err = flags > EXCHANGE ? EINVAL : place_fill(daemon, req, folder, name, &change.at);

	if (err == 0)
		err = place_fill(daemon, req, to, new_name, &change.to);
	if (err == 0)
		err = may_take(daemon, req, &change.at, folder != to);
	if (err == 0)
		err = may_take(daemon, req, &change.to, folder != to && change.exchange);
	if (err == 0)
		name_take(daemon, req, RECORD_RENAME, &change, &change.to);
	else
		plain_refuse(daemon, req, err, folder, name);
}
