/* Handles the requests by which the kernel resolves a path in run/ and files/: look-ups of names, and reads of symbolic
 * links. */
#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/utsname.h>
#include <unistd.h>

#include "fs/engine/files.h"
#include "fs/files/common/daemon.h"
#include "fs/system/proc/caller.h"
#include "plain.h"

/* Stored in node::kept::planted instead of a folder's number, if the symbolic link was looked up in more than one folder. */
#define MANY_FOLDERS UINT64_MAX

enum follow {
	FOLLOW_FREELY,
	/* Follow the link with a slash appended to its target, so that it can only lead to a folder. */
	FOLLOW_TO_FOLDER,
	FOLLOW_NOT,
};

/* Returns true if this kernel may forget a name whose lookup is denied, as Linux does before 7.3 (fact 34 in
 * ../../FUSE.md). */
static bool denial_unlinks(void)
{
	struct utsname system;
	unsigned major, minor;

	return uname(&system) != 0 || sscanf(system.release, "%u.%u", &major, &minor) != 2 ||
		major < 7 || (major == 7 && minor < 3);
}

/* Returns the errno for a lookup in a folder that the user may not search. `node` is the file with that name, or NULL.
 * Older kernels forget the name after EACCES, which breaks getcwd(3) in that directory. So on those, a possible working
 * directory gets ENOMEM, after which every kernel keeps the name. */
static int denial_of(const struct node *node)
{
	return node && node->kept.entered && denial_unlinks() ? ENOMEM : EACCES;
}

/* Returns true if a symbolic link may have been planted as a trap for the user `uid`: its folder is public like /tmp,
 * and the link belongs neither to `uid`, nor to the folder's owner, nor to root. */
static bool is_planted(const struct node *folder, const struct node *link, uid_t uid)
{
	const bool top = folder->number < NODE_FIRST;
	const unsigned public = S_ISVTX | S_IWOTH;

	return (top || (folder->mode & public) == public) && link->uid != uid && link->uid != 0 &&
		link->uid != (top ? geteuid() : folder->uid);
}

/* If the link is planted, records the folder in which the user has found it. The link's owner could move or remove it
 * before the kernel reads it. */
static void planted_note(struct node *link, const struct node *folder, uid_t uid)
{
	if (is_planted(folder, link, uid) && link->kept.planted != folder->number)
		link->kept.planted = link->kept.planted ? MANY_FOLDERS : folder->number;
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
		if (node->type == NODE_LINK)
			planted_note(node, inode_node(daemon, folder), fuse_req_ctx(req)->uid);
		plain_reply_entry(daemon, req, node);
	} else {
		fuse_reply_entry(req, &none);
	}
}

void plain_access(struct daemon *daemon, fuse_req_t req, struct node *node, unsigned rights)
{
	const int err = plain_may(daemon, req, plain_inode(node), rights);

	/* This request is all that the server sees of chdir(2). */
	if (err == 0 && node->type == NODE_FOLDER && rights == MAY_SEARCH)
		node->kept.entered = true;
	fuse_reply_err(req, err);
}

/* Returns how many levels below `folder` a link's target lies. Returns 0 unless the target is a relative path that
 * consists only of existing folders, without "..". */
static unsigned depth_of(const struct node *folder, const char *target)
{
	char path[PATH_MAX + 1], *rest = strcpy(path, target);
	unsigned depth = 0;

	if (*target == '/')
		return 0;
	for (const char *name; (name = strsep(&rest, "/"));) {
		const struct dentry *entry;

		if (!*name || strcmp(name, ".") == 0)
			continue;
		if (!(entry = entry_find(folder, name)) || entry->node->type != NODE_FOLDER)
			return 0;
		folder = entry->node;
		depth++;
	}
	return depth;
}

/* Decides how a planted link in `folder` may be followed. After this check, the link's owner could replace the target
 * with another link. That link would be checked in turn if it is directly in `folder`, but not if it is further down. A
 * link that was moved gets stricter rules, since the kernel may resolve its target in another folder. */
static enum follow follow_in(const struct node *folder, const struct node *link, const char *target)
{
	const bool moved = link->kept.planted && link->kept.planted != folder->number;
	const unsigned depth = depth_of(folder, target);

	if (depth > 0)
		return depth > 1 || moved ? FOLLOW_TO_FOLDER : FOLLOW_FREELY;
	/* Allow a target that does not exist and looks like the holder of a lock, such as "4321" or "ada@box.4321". */
	if (!moved && !strchr(target, '/') && strpbrk(target, "0123456789") &&
		!entry_find(folder, target))
		return FOLLOW_FREELY;
	return FOLLOW_NOT;
}

/* Returns how a user may follow a link, by the rule of fs.protected_symlinks. If the link has several names, the
 * strictest result applies. */
static enum follow follow_of(const struct node *link, const char *target, uid_t uid)
{
	enum follow follow = FOLLOW_FREELY;
	bool judged = false;

	for (const struct list *at = link->names.next; at != &link->names; at = at->next) {
		const struct node *folder = container_of(at, const struct dentry, same)->folder;

		if (is_planted(folder, link, uid)) {
			const enum follow here = follow_in(folder, link, target);

			follow = here > follow ? here : follow;
			judged = true;
		}
	}
	return judged || !link->kept.planted || link->uid == uid || link->uid == 0 ? follow
										   : FOLLOW_NOT;
}

/* Replies with a link's target, unless the user may not follow the link. The kernel sends the same request to follow a
 * link and for readlink(2), so caller_reads_link() tells the two apart. */
void plain_readlink(struct daemon *daemon, fuse_req_t req, uint64_t inode)
{
	const struct fuse_ctx *ctx = fuse_req_ctx(req);
	struct host *host = &daemon->host;
	const struct node *node = inode_known(daemon, inode);
	char target[PATH_MAX + 1];
	const ssize_t len = node ? host_files(host)->read(host, node, target, PATH_MAX, 0) : -1;
	enum follow follow;

	if (len < 0) {
		fuse_reply_err(req, node ? EIO : ESTALE);
		return;
	}
	target[len] = '\0';
	follow = follow_of(node, target, ctx->uid);
	if (follow == FOLLOW_FREELY || (follow == FOLLOW_TO_FOLDER && target[len - 1] == '/') ||
		caller_reads_link(ctx->pid)) {
		fuse_reply_buf(req, target, (size_t)len);
	} else if (follow == FOLLOW_TO_FOLDER && len + 1 < PATH_MAX) {
		target[len] = '/';
		fuse_reply_buf(req, target, (size_t)len + 1);
	} else if (list_empty(&node->names)) { /* the kernel resolves the path once more */
		fuse_reply_err(req, ESTALE);
	} else {
		plain_refuse(daemon, req, EACCES, inode, NULL);
	}
}
