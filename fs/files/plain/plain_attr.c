/* The attributes of the files in run/ and files/, as stat(2), chmod(1), touch(1) and getfattr(1) use them. */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "fs/files/common/attr.h"
#include "fs/files/common/daemon.h"
#include "fs/engine/removed.h"
#include "fs/system/clock.h"
#include "plain_shared.h"

#define VERSION "user.lokt.version"

uint64_t plain_inode(const struct node *node)
{
	return INODE_TREE | (uint64_t)node->type << INODE_TYPE | node->number;
}

struct node *inode_node(const struct daemon *daemon, uint64_t inode)
{
	return node_find(daemon->host.engine, plain_number(inode));
}

struct node *inode_known(const struct daemon *daemon, uint64_t inode)
{
	struct node *node = inode_node(daemon, inode);

	return node ? node : removed_find(&daemon->host, plain_number(inode));
}

struct node *plain_root(const struct daemon *daemon, const char *name)
{
	if (strcmp(name, "run") == 0)
		return node_find(daemon->host.engine, NODE_RUN);
	return strcmp(name, "files") == 0 ? node_find(daemon->host.engine, NODE_FILES) : NULL;
}

static mode_t type_of(enum node_type type)
{
	/* The type has two bits in an inode. */
	static const mode_t types[4] = {
		[NODE_FILE] = S_IFREG, [NODE_FOLDER] = S_IFDIR, [NODE_LINK] = S_IFLNK};

	return types[type];
}

static struct timespec time_of(int64_t ns)
{
	struct timespec time = {.tv_sec = ns / 1000000000, .tv_nsec = ns % 1000000000};

	if (time.tv_nsec < 0) {
		time.tv_sec--;
		time.tv_nsec += 1000000000;
	}
	return time;
}

/* run/ and files/ belong to the daemon's user. Their times are those of the mount until something in them changes. */
static void root_stat(const struct daemon *daemon, struct stat *st)
{
	const struct timespec started = time_of(daemon->carry.head->started_wall_ms * 1000000);

	st->st_uid = geteuid();
	st->st_gid = getegid();
	st->st_atim = started;
	if (st->st_mtim.tv_sec == 0)
		st->st_mtim = st->st_ctim = started;
}

void plain_stat(const struct daemon *daemon, const struct node *node, struct stat *st)
{
	*st = (struct stat){.st_ino = INODE_SHOWN + node->number,
		.st_mode = type_of(node->type) | node->mode,
		.st_blksize = 4096};
	st->st_nlink = node_links(node);
	st->st_uid = node->uid;
	st->st_gid = node->gid;
	st->st_size = (off_t)node->size;
	st->st_blocks = (blkcnt_t)node_kib(node->size) * 2;
	st->st_atim = time_of(node->atime_ns);
	st->st_mtim = time_of(node->mtime_ns);
	st->st_ctim = time_of(node->ctime_ns);
	if (node->number < NODE_FIRST)
		root_stat(daemon, st);
}

double plain_timeout(const struct daemon *daemon)
{
	return daemon->host.cluster ? 0 : ATTR_FOREVER;
}

void plain_reply_entry(struct daemon *daemon, fuse_req_t req, struct node *node)
{
	/* The kernel has to look up a name each time, because only the server knows who may search its folder. */
	struct fuse_entry_param entry = {.ino = plain_inode(node),
		.entry_timeout = node->number < NODE_FIRST ? ATTR_FOREVER : 0,
		.attr_timeout = plain_timeout(daemon)};

	plain_stat(daemon, node, &entry.attr);
	if (fuse_reply_entry(req, &entry) == 0)
		removed_note_lookup(&daemon->host, node);
}

void plain_getattr(struct daemon *daemon, fuse_req_t req, uint64_t inode)
{
	const struct node *node = inode_known(daemon, inode);
	struct stat st;

	if (!node) { /* the kernel resolves the path once more */
		fuse_reply_err(req, ESTALE);
		return;
	}
	plain_stat(daemon, node, &st);
	fuse_reply_attr(req, &st, plain_timeout(daemon));
}

/* Returns nanoseconds since 1970. A time out of range becomes the nearest one in range, as on a disk. */
static int64_t ns_of(const struct timespec *time)
{
	const int64_t last = INT64_MAX / 1000000000 - 1;
	const int64_t seconds = time->tv_sec > last ? last
		: time->tv_sec < -last              ? -last
						    : time->tv_sec;

	return seconds * 1000000000 + time->tv_nsec;
}

static int64_t time_set(
	int64_t old_ns, int to_set, int given, int is_now, const struct timespec *time)
{
	if (to_set & is_now)
		return clock_now().wall_ms * 1000000;
	return to_set & given ? ns_of(time) : old_ns;
}

/* Returns a change of attributes that leaves all of them as they are. */
static struct change attributes_of(const struct node *node)
{
	return (struct change){.node = node->number,
		.mode = node->mode,
		.owner = node->uid,
		.gid = node->gid,
		.atime_ns = node->atime_ns,
		.mtime_ns = node->mtime_ns};
}

int plain_tame(struct daemon *daemon, fuse_req_t req, const struct node *node)
{
	struct change change = attributes_of(node);

	change.mode = node_tame_mode(node);
	if (fuse_req_ctx(req)->uid == 0 || change.mode == node->mode)
		return 0;
	return plain_change(daemon, req, RECORD_CHANGE, &change, NULL);
}

/* Changes a removed file, which is in no log. Returns 0 or an errno. */
static int attributes_apply(struct daemon *daemon, struct node *node, const struct change *change)
{
	node->mode = change->mode;
	node->uid = change->owner;
	node->gid = change->gid;
	node->atime_ns = change->atime_ns;
	node->mtime_ns = change->mtime_ns;
	node->ctime_ns = clock_now().wall_ms * 1000000;
	return removed_save(&daemon->host, node);
}

static int attributes_set(struct daemon *daemon, fuse_req_t req, struct node *node,
	const struct stat *attr, int to_set)
{
	struct change change = attributes_of(node);

	if (to_set & (FUSE_SET_ATTR_UID | FUSE_SET_ATTR_GID))
		change.mode = node_tame_mode(node);
	if (to_set & FUSE_SET_ATTR_MODE)
		change.mode = attr->st_mode & 07777;
	if (to_set & FUSE_SET_ATTR_UID)
		change.owner = attr->st_uid;
	if (to_set & FUSE_SET_ATTR_GID)
		change.gid = attr->st_gid;
	change.atime_ns = time_set(node->atime_ns, to_set, FUSE_SET_ATTR_ATIME,
		FUSE_SET_ATTR_ATIME_NOW, &attr->st_atim);
	change.mtime_ns = time_set(node->mtime_ns, to_set, FUSE_SET_ATTR_MTIME,
		FUSE_SET_ATTR_MTIME_NOW, &attr->st_mtim);
	if (node->kept.removed)
		return attributes_apply(daemon, node, &change);
	if (!daemon->host.cluster)
		return plain_change(daemon, req, RECORD_CHANGE, &change, NULL);
	shared_setattr(daemon, req, &change, attr, to_set);
	return PLAIN_PROPOSED;
}

void plain_setattr(struct daemon *daemon, fuse_req_t req, uint64_t inode, struct stat *attr,
	int to_set, const struct handle *opened)
{
	const int times = FUSE_SET_ATTR_ATIME | FUSE_SET_ATTR_MTIME;
	const int logged = FUSE_SET_ATTR_MODE | FUSE_SET_ATTR_UID | FUSE_SET_ATTR_GID |
		(to_set & FUSE_SET_ATTR_SIZE ? 0 : times);
	struct node *node = inode_known(daemon, inode);
	int err = !node ? ESTALE
		: node->number < NODE_FIRST
		? EPERM
		: plain_may_set(daemon, req, inode, attr, to_set, opened);

	if (err == 0 && (to_set & FUSE_SET_ATTR_SIZE) && daemon->host.cluster &&
		!node->kept.removed) {
		shared_edit(daemon, req, inode, opened,
			&(struct proposal){
				.edit = EDIT_TRUNCATE, .offset = (uint64_t)attr->st_size});
		return;
	}
	if (err == 0 && (to_set & FUSE_SET_ATTR_SIZE) && !node->kept.removed)
		err = plain_tame(daemon, req, node);
	if (err == 0 && (to_set & FUSE_SET_ATTR_SIZE) &&
		(opened || (uint64_t)attr->st_size != node->size))
		err = plain_truncate(daemon, req, node, (uint64_t)attr->st_size);
	if (err == 0 && (to_set & logged)) /* truncating may have dropped a removed file */
		err = (node = inode_known(daemon, inode))
			? attributes_set(daemon, req, node, attr, to_set)
			: ESTALE;
	if (err != 0)
		plain_refuse(daemon, req, err, inode, NULL);
	else
		plain_getattr(daemon, req, inode);
}

/* Replies with a value, or with its length if the caller asks for that. */
static void value_reply(fuse_req_t req, const char *value, size_t len, size_t size)
{
	if (size == 0)
		fuse_reply_xattr(req, len);
	else if (size < len)
		fuse_reply_err(req, ERANGE);
	else
		fuse_reply_buf(req, value, len);
}

void plain_getxattr(
	struct daemon *daemon, fuse_req_t req, uint64_t inode, const char *name, size_t size)
{
	const struct node *node = inode_is_node(inode) ? inode_known(daemon, inode) : NULL;
	char value[24];

	if (!node || node->type != NODE_FILE || strcmp(name, VERSION) != 0) {
		fuse_reply_err(req, ENODATA);
		return;
	}
	if (plain_may(daemon, req, inode, MAY_READ) != 0) {
		fuse_reply_err(req, EACCES);
		return;
	}
	value_reply(req, value, (size_t)snprintf(value, sizeof(value), "%" PRIu64, node->version),
		size);
}
