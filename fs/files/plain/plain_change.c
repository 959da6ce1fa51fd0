/* Creating, linking, renaming and removing in run/ and files/. */
#include <errno.h>
#include <string.h>

#include "fs/files/common/attr.h"
#include "fs/files/common/daemon.h"
#include "fs/files/common/errors.h"
#include "fs/carry/promise.h"
#include "fs/engine/removed.h"
#include "fs/system/proc.h"
#include "fs/system/process.h"
#include "plain_shared.h"
#include "fs/files/common/refusal.h"
#include "fs/files/common/request.h"

#define NOREPLACE 1 /* RENAME_NOREPLACE of renameat2(2) */
#define EXCHANGE 2  /* RENAME_EXCHANGE */

/* Returns true if an error needs an explanation. The others are known from every disk. */
static bool needs_reason(int err)
{
	return err == EFBIG || err == ENOSPC || err == EDQUOT || err == EXDEV || err == EPERM ||
		err == EIO || err == EACCES;
}

void plain_refuse(
	const struct daemon *daemon, fuse_req_t req, int err, uint64_t inode, const char *name)
{
	const struct node *folder = inode_node(daemon, inode);
	char path[PATH_ROOM];

	if (err == PLAIN_PROPOSED)
		return;
	if (folder && !name && !list_empty(&folder->names)) {
		const struct entry *entry = container_of(folder->names.next, struct entry, same);

		folder = entry->folder;
		name = entry->name;
	}
	if (!folder || !name || !needs_reason(err)) {
		fuse_reply_err(req, err);
		return;
	}
	node_path(folder, name, path);
	refuse(req, err,
		&(struct asked){.deed = entry_find(folder, name) ? DEED_CHANGE : DEED_OPEN,
			.dir = DIR_FILES,
			.name = path});
}

/* A request for a change. host_step() answers it before it returns. */
struct asking {
	struct request request;
	uint64_t unique;
	enum err err;
};

static void asking_done(struct daemon *daemon, struct request *request, enum err err)
{
	(void)daemon;
	container_of(request, struct asking, request)->err = err;
}

static uint64_t asking_unique(const struct daemon *daemon, const struct request *request)
{
	(void)daemon;
	return container_of(request, const struct asking, request)->unique;
}

static const struct request_type asking_type = {.done = asking_done, .unique = asking_unique};

/* Returns true if the disk has room for a new name, if need be without the removed files. */
static bool disk_has_room(struct host *host)
{
	if (contents_room(journal_directory(&host->journal), 0))
		return true;
	removed_trim(host, true);
	return contents_room(journal_directory(&host->journal), 0);
}

int plain_change(struct daemon *daemon, fuse_req_t req, enum record_kind kind,
	const struct change *change, struct node **node)
{
	const struct carry_promise *promise = request_promised(daemon);
	const uint64_t next = node_next(daemon->host.engine);
	struct asking asking = {.unique = daemon->call.unique};
	struct event event = {
		.kind = EVENT_CHANGE, .record = kind, .change = change, .request = &asking.request};
	struct process *process;

	if (daemon->stopping)
		return ESHUTDOWN;
	if (daemon->host.cluster) {
		shared_change(daemon, req, kind, change, NULL);
		return PLAIN_PROPOSED;
	}
	if ((kind == RECORD_CREATE || kind == RECORD_LINK) && !promise &&
		!disk_has_room(&daemon->host))
		return ENOSPC;
	if (promise) { /* the previous server made the change but crashed before it replied */
		if (node)
			*node = node_find(daemon->host.engine, promise->token);
		return node && !*node ? ESTALE : 0;
	}
	request_init(&asking.request, NULL, &asking_type);
	event.who = request_actor(req, &process);
	event.who.privileged = request_privileged(daemon, req);
	host_step(&daemon->host, &event);
	process_put(process);
	if (node)
		*node = node_find(daemon->host.engine, kind == RECORD_CREATE ? next : change->node);
	if (asking.err == ERR_LOG && daemon->host.journal.write_err == ENOSPC)
		return ENOSPC;
	return errno_of(asking.err);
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
	const struct entry *entry = node ? entry_find(node, name) : NULL;

	return entry ? entry->node : NULL;
}

void plain_names(const struct daemon *daemon, uint64_t folder, struct text *names)
{
	const struct node *node = inode_node(daemon, folder);
	const struct entry *entry = node ? entry_next(node, "") : NULL;

	for (; entry; entry = entry_next(node, entry->name))
		text_add(names, entry->name, strlen(entry->name) + 1);
}

void plain_lookup(struct daemon *daemon, fuse_req_t req, uint64_t folder, const char *name)
{
	const struct fuse_entry_param none = {0};
	struct node *node = plain_named(daemon, folder, name);

	if (strlen(name) > NODE_NAME_MAX)
		fuse_reply_err(req, ENAMETOOLONG);
	else if (plain_may(daemon, req, folder, MAY_SEARCH) != 0)
		fuse_reply_err(req, EACCES);
	else if (node)
		plain_reply_entry(daemon, req, node);
	else
		fuse_reply_entry(req, &none);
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

/* Replies with the file that was created at this name, or with the error. */
static void made_reply(struct daemon *daemon, fuse_req_t req, int err, struct node *node,
	uint64_t folder, const char *name)
{
	if (err == 0 && node)
		plain_reply_entry(daemon, req, node);
	else
		plain_refuse(daemon, req, err, folder, name);
}

void plain_make(struct daemon *daemon, fuse_req_t req, uint64_t folder, const char *name,
	enum node_type type, mode_t mode)
{
	struct change change = {.type = type, .mode = mode & 07777};
	struct node *node = NULL;
	int err = plain_prepare(daemon, req, folder, name, &change);

	if (err == 0)
		err = plain_change(daemon, req, RECORD_CREATE, &change, &node);
	made_reply(daemon, req, err, node, folder, name);
}

/* Stores the target first, so that a link always has one. */
void plain_symlink(struct daemon *daemon, fuse_req_t req, uint64_t folder, const char *name,
	const char *target)
{
	const int state = journal_directory(&daemon->host.journal);
	const uint64_t next = node_next(daemon->host.engine);
	struct change change = {.type = NODE_LINK, .mode = 0777, .size = strlen(target)};
	struct node *node = NULL;
	int err = plain_prepare(daemon, req, folder, name, &change);

	if (err == 0 && daemon->host.cluster) {
		shared_change(daemon, req, RECORD_CREATE, &change, target);
		return;
	}
	if (err == 0 && !request_promised(daemon))
		err = contents_link(&daemon->contents, state, next, target);
	if (err == 0)
		err = plain_change(daemon, req, RECORD_CREATE, &change, &node);
	if (err != 0)
		contents_remove(&daemon->contents, state, next);
	made_reply(daemon, req, err, node, folder, name);
}

void plain_link(
	struct daemon *daemon, fuse_req_t req, uint64_t inode, uint64_t folder, const char *name)
{
	const struct node *of = inode_node(daemon, inode);
	struct change change = {.node = of ? of->number : 0};
	int err = inode_is_node(inode) ? place_fill(daemon, req, folder, name, &change.at) : EXDEV;
	struct node *node = NULL;

	/* As with fs.protected_hardlinks, users cannot link files that they may not read and write. */
	if (err == 0 && of && of->uid != fuse_req_ctx(req)->uid &&
		plain_may(daemon, req, inode, MAY_READ | MAY_WRITE) != 0)
		err = EPERM;
	if (err == 0)
		err = plain_change(daemon, req, RECORD_LINK, &change, &node);
	made_reply(daemon, req, err, node, folder, name);
}

void plain_bury(struct daemon *daemon, uint64_t number, bool run)
{
	const int state = journal_directory(&daemon->host.journal);
	struct node *removed = removed_find(&daemon->host, number);

	if (node_find(daemon->host.engine, number))
		return;
	if (removed) {
		removed->kept.in_run = run;
		removed_trim(&daemon->host, false);
	} else if (run) {
		contents_remove(&daemon->contents, state, number);
	} else {
		contents_bury(&daemon->contents, number);
	}
}

/* A file that is about to lose a name. */
struct loser {
	uint64_t number; /* 0: there is none */
	bool run;
	uint32_t open;
};

static struct loser loser_of(const struct daemon *daemon, const struct location *place)
{
	const struct node *folder = node_find(daemon->host.engine, place->folder);
	const struct entry *entry = folder ? entry_find(folder, place->name) : NULL;

	return entry ? (struct loser){entry->node->number, node_is_in_run(folder),
			       entry->node->opens > 0}
		     : (struct loser){0};
}

/* Checks whether this user may take a name from its file, if it has one. `moves`: the file moves to another folder.
 * Returns 0 or an errno. */
static int may_take(
	const struct daemon *daemon, fuse_req_t req, const struct location *place, bool moves)
{
	const struct node *folder = node_find(daemon->host.engine, place->folder);
	const struct entry *entry = folder ? entry_find(folder, place->name) : NULL;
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

/* Replies to a request that took a name away, or would have, after removing the contents of the file that lost it. */
static void lost_reply(struct daemon *daemon, fuse_req_t req, int err, const struct loser *loser,
	uint64_t folder, const char *name)
{
	if (err != 0) {
		plain_refuse(daemon, req, err, folder, name);
		return;
	}
	if (loser->number)
		plain_bury(daemon, loser->number, loser->run);
	fuse_reply_err(req, 0);
}

void plain_remove(struct daemon *daemon, fuse_req_t req, uint64_t folder, const char *name,
	enum node_type type)
{
	struct change change = {.type = type};
	int err = place_fill(daemon, req, folder, name, &change.at);
	const struct loser loser = loser_of(daemon, &change.at);

	change.open = loser.open;
	if (err == 0)
		err = may_take(daemon, req, &change.at, false);
	if (err == 0)
		err = plain_change(daemon, req, RECORD_REMOVE, &change, NULL);
	lost_reply(daemon, req, err, &loser, folder, name);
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

	const struct loser loser = loser_of(daemon, &change.to);

	change.open = loser.open;
	if (err == 0)
		err = plain_change(daemon, req, RECORD_RENAME, &change, NULL);
	lost_reply(daemon, req, err, &loser, folder, name);
}
