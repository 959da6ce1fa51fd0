/* Reads and sets the attributes of the files in run/ and files/, for stat(2), chmod(1), touch(1) and getfattr(1). */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "fs/files/common/attr.h"
#include "fs/files/common/daemon.h"
#include "fs/engine/backend.h"
#include "fs/system/clock.h"
#include "plain_request.h"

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
	for (uint64_t root = NODE_RUN; root <= NODE_ROOTS; root++)
		if (strcmp(name, node_root_name(root)) == 0)
			return node_find(daemon->host.engine, root);
	return NULL;
}

static mode_t type_of(enum node_type type)
{
	/* An inode number has two bits for the type, so the table needs four entries. */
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

/* Fills in the owner and times of a top folder such as run/. It belongs to the daemon's user, and shows the time of
 * the mount until something in it changes. */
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
	return daemon->host.backend->kernel_caches ? ATTR_FOREVER : 0;
}

void plain_reply_entry(struct daemon *daemon, fuse_req_t req, struct node *node)
{
	/* The kernel may cache only the names of the top folders. It must look up any other name each time, because
	 * only the server knows who may search the folder that contains it. */
	struct fuse_entry_param entry = {.ino = plain_inode(node),
		.entry_timeout = node->number < NODE_FIRST ? ATTR_FOREVER : 0,
		.attr_timeout = plain_timeout(daemon)};

	plain_stat(daemon, node, &entry.attr);
	/* The kernel's view of a closed file is current from now on: this reply has the size, and the kernel drops
	 * the cached pages at the next open. */
	if (node->opens == 0)
		node->kept.shown = node->version;
	if (fuse_reply_entry(req, &entry) == 0)
		removed_note_lookup(&daemon->host, node);
}

void plain_getattr(struct daemon *daemon, fuse_req_t req, uint64_t inode)
{
	const struct node *node = inode_known(daemon, inode);
	struct stat st;

	if (!node) { /* ESTALE makes the kernel resolve the path again */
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

static int64_t time_set(bool is_now, const struct timespec *time)
{
	return is_now ? clock_now().wall_ms * 1000000 : ns_of(time);
}

/* Returns the attributes that SETATTR sets, as write_keep() takes them. */
static unsigned given_of(int to_set)
{
	return (to_set & FUSE_SET_ATTR_MODE ? GIVEN_MODE : 0) |
		(to_set & FUSE_SET_ATTR_UID ? GIVEN_UID : 0) |
		(to_set & FUSE_SET_ATTR_GID ? GIVEN_GID : 0) |
		(to_set & FUSE_SET_ATTR_ATIME ? GIVEN_ATIME : 0) |
		(to_set & FUSE_SET_ATTR_MTIME ? GIVEN_MTIME : 0);
}

void plain_setattr(struct daemon *daemon, fuse_req_t req, uint64_t inode, struct stat *attr,
	int to_set, const struct handle *opened)
{
	const struct node *node = inode_known(daemon, inode);
	const int err = !node ? ESTALE
		: node->number < NODE_FIRST
		? EPERM
		: plain_may_set(daemon, req, inode, attr, to_set, opened);
	struct plain_request request = {.reply = REPLY_ATTR, .attr = *attr, .to_set = to_set};
	const struct change change = {.node = plain_number(inode),
		.mode = attr->st_mode & 07777,
		.owner = attr->st_uid,
		.gid = attr->st_gid,
		.atime_ns = time_set(to_set & FUSE_SET_ATTR_ATIME_NOW, &attr->st_atim),
		.mtime_ns = time_set(to_set & FUSE_SET_ATTR_MTIME_NOW, &attr->st_mtim)};

	if (err != 0)
		plain_refuse(daemon, req, err, inode, NULL);
	else if (to_set & FUSE_SET_ATTR_SIZE)
		plain_edit(daemon, req, &request, node, opened,
			&(struct proposal){
				.edit = EDIT_TRUNCATE, .offset = (uint64_t)attr->st_size});
	else if (given_of(to_set))
		plain_change(daemon, req, &request, &change,
			&(struct proposal){
				.event.record = RECORD_CHANGE, .sets = given_of(to_set)});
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
