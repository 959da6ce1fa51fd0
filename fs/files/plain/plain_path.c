/* The steps by which the kernel resolves a path in run/ and files/: it looks names up, and reads symbolic links. */
#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/utsname.h>
#include <unistd.h>

#include "fs/engine/files.h"
#include "fs/files/common/daemon.h"
#include "fs/system/caller.h"
#include "plain.h"

/* Returns true if the kernel may take a denied lookup for the removal of the name (fact 34). */
static bool denial_unlinks(void)
{
	struct utsname system;
	unsigned major, minor;

	return uname(&system) != 0 || sscanf(system.release, "%u.%u", &major, &minor) != 2 ||
		major < 7 || (major == 7 && minor < 3);
}

/* Returns the error for a user who may not search the folder of `node`, which is NULL if there is no such file. A file
 * that is in use must keep its name, and every kernel leaves that alone after ENOMEM. */
static int denial_of(const struct node *node)
{
	return node && (node->opens > 0 || node->kept.entered) && denial_unlinks() ? ENOMEM
										   : EACCES;
}

/* Returns true if everybody may put a link into this folder, and the link belongs to none of the users whom `uid` has to
 * trust there: itself, the folder's owner and root. */
static bool is_planted(const struct node *folder, const struct node *link, uid_t uid)
{
	const bool top = folder->number < NODE_FIRST;
	const unsigned public = S_ISVTX | S_IWOTH;

	return (top || (folder->mode & public) == public) && link->uid != uid && link->uid != 0 &&
		link->uid != (top ? geteuid() : folder->uid);
}

void plain_lookup(struct daemon *daemon, fuse_req_t req, uint64_t folder, const char *name)
{
	const struct fuse_entry_param none = {0};
	struct node *node = plain_named(daemon, folder, name);

	if (strlen(name) > NODE_NAME_MAX) {
		fuse_reply_err(req, ENAMETOOLONG);
	} else if (plain_may(daemon, req, folder, MAY_SEARCH) != 0) {
		fuse_reply_err(req, denial_of(node));
	} else if (node) {
		/* The owner of a link could move or remove it before the kernel reads it. */
		if (node->type == NODE_LINK &&
			is_planted(inode_node(daemon, folder), node, fuse_req_ctx(req)->uid))
			node->kept.planted = true;
		plain_reply_entry(daemon, req, node);
	} else {
		fuse_reply_entry(req, &none);
	}
}

void plain_access(struct daemon *daemon, fuse_req_t req, struct node *node, unsigned rights)
{
	const int err = plain_may(daemon, req, plain_inode(node), rights);

	/* This request is all that the server sees of chdir(2). */
	if (err == 0 && node->type == NODE_FOLDER && (rights & MAY_SEARCH))
		node->kept.entered = true;
	fuse_reply_err(req, err);
}

/* Returns true if a target leads to no file: it is a folder beside the link, or may be the holder of a lock, such as "4321"
 * or "ada@box.4321". A link that takes such a name later is checked by itself. */
static bool is_harmless(const struct node *folder, const char *target)
{
	const struct entry *entry = entry_find(folder, target);

	if (entry)
		return entry->node->type == NODE_FOLDER;
	return !strchr(target, '/') && strpbrk(target, "0123456789");
}

/* Returns true if a user may follow a link, by the rule of fs.protected_symlinks. */
static bool may_follow(const struct node *link, const char *target, uid_t uid)
{
	bool harmless = false;

	for (const struct list *at = link->names.next; at != &link->names; at = at->next) {
		const struct node *folder = container_of(at, const struct entry, same)->folder;

		if (!is_planted(folder, link, uid))
			continue;
		if (!is_harmless(folder, target))
			return false;
		harmless = true;
	}
	return harmless || !link->kept.planted || link->uid == uid || link->uid == 0;
}

/* The kernel sends the same request to follow a link and for readlink(2). */
void plain_readlink(struct daemon *daemon, fuse_req_t req, uint64_t inode)
{
	const struct fuse_ctx *ctx = fuse_req_ctx(req);
	struct host *host = &daemon->host;
	const struct node *node = inode_known(daemon, inode);
	char target[PATH_MAX + 1];
	const ssize_t len = node ? host_files(host)->read(host, node, target, PATH_MAX, 0) : -1;

	if (len < 0) {
		fuse_reply_err(req, node ? EIO : ESTALE);
		return;
	}
	target[len] = '\0';
	if (may_follow(node, target, ctx->uid) || caller_reads_link(ctx->pid))
		fuse_reply_buf(req, target, (size_t)len);
	else if (list_empty(&node->names)) /* the kernel resolves the path once more */
		fuse_reply_err(req, ESTALE);
	else
		plain_refuse(daemon, req, EACCES, inode, NULL);
}
