/* Serves the files in run/ and files/, which behave like ordinary files on a disk. core/state/node.h has their names
 * and attributes, core/rules/change.h the rules for changing them, and fs/store/contents.h their contents. */
#ifndef FS_PLAIN_H
#define FS_PLAIN_H

#include <stdbool.h>
#include <stdint.h>

#include "core/rules/change.h"
#include "core/state/node.h"
#include "core/base/text.h"
#include "fs/system/fuse/fuse.h"
#include "fs/files/common/handle.h"

/* This bit is set in the inode number of each file in run/, files/ or declared/. The lowest INODE_TYPE bits are the
 * file's node::number, and the bits between are its type. */
#define INODE_TREE (1ULL << 48)
#define INODE_TYPE 44

static inline bool inode_is_node(uint64_t inode)
{
	return inode >= INODE_TREE;
}

uint64_t plain_inode(const struct node *node);

/* Returns the node::number of the file that has this inode number. */
static inline uint64_t plain_number(uint64_t inode)
{
	return inode & ((1ULL << INODE_TYPE) - 1);
}

/* Returns the file with this inode number, or NULL if the engine no longer has the file. */
struct node *inode_node(const struct daemon *daemon, uint64_t inode);

/* Returns the file with this inode, or NULL. Unlike inode_node(), also finds a removed file that is kept for the kernel,
 * see fs/engine/removed.h. */
struct node *inode_known(const struct daemon *daemon, uint64_t inode);

/* If `name` is "run", "files" or "declared", returns that folder. Otherwise returns NULL. */
struct node *plain_root(const struct daemon *daemon, const char *name);

/* Returns the file with this name in a folder, or NULL. */
struct node *plain_named(const struct daemon *daemon, uint64_t folder, const char *name);

/* Writes the names of all files in a folder, each followed by a NUL. */
void plain_names(const struct daemon *daemon, uint64_t folder, struct text *names);

/* Fills in the attributes for stat(2). */
void plain_stat(const struct daemon *daemon, const struct node *node, struct stat *st);

/* Returns for how many seconds the kernel may remember attributes. In a cluster, other hosts change them. */
double plain_timeout(const struct daemon *daemon);

/* Replies with this file to a request that looked it up or created it. */
void plain_reply_entry(struct daemon *daemon, fuse_req_t req, struct node *node);

/* Rights for plain_may(), with the values of the mode bits. MAY_SEARCH is the right to execute, which on a folder is the
 * right to search it. */
enum { MAY_SEARCH = 1, MAY_WRITE = 2, MAY_READ = 4 };

/* Checks that the calling process has `rights` to a file, which are bits such as MAY_READ. Returns 0, EACCES or EPERM. */
int plain_may(const struct daemon *daemon, fuse_req_t req, uint64_t inode, unsigned rights);

/* Checks that the calling process may open a file with these `flags` of open(2). Returns 0, EACCES or EPERM. */
int plain_may_open(const struct daemon *daemon, fuse_req_t req, uint64_t inode, int flags);

/* Checks that the calling process may set the attributes `to_set`. `opened` is true if the size is set through an open
 * file. Clears the set-group-ID bit in a new mode if this user may not set that bit. Returns 0, EACCES or EPERM. */
int plain_may_set(const struct daemon *daemon, fuse_req_t req, uint64_t inode, struct stat *attr,
	int to_set, bool opened);

/* Replies with `err`, which is not 0, to a request about `name` in a folder, or about the inode itself if `name` is NULL.
 * If the error needs an explanation, the file "why" has it. */
void plain_refuse(
	const struct daemon *daemon, fuse_req_t req, int err, uint64_t inode, const char *name);

/* Prepares the `change` that creates `name` in a folder: checks the user's rights, and fills in the location, the Unix
 * group and the process that the file is for. The caller has set the type, mode and size. Returns 0 or an errno. */
int plain_prepare(struct daemon *daemon, fuse_req_t req, uint64_t folder, const char *name,
	struct change *change);

/* The functions from here to plain_rename() handle the FUSE requests for run/ and files/. Each replies once.
 * plain_setattr() gets the open file in `opened` if the request is ftruncate(2). */
void plain_lookup(struct daemon *daemon, fuse_req_t req, uint64_t folder, const char *name);
void plain_access(struct daemon *daemon, fuse_req_t req, struct node *node, unsigned rights);
void plain_getattr(struct daemon *daemon, fuse_req_t req, uint64_t inode);
void plain_setattr(struct daemon *daemon, fuse_req_t req, uint64_t inode, struct stat *attr,
	int to_set, const struct handle *opened);
void plain_getxattr(
	struct daemon *daemon, fuse_req_t req, uint64_t inode, const char *name, size_t size);
void plain_readlink(struct daemon *daemon, fuse_req_t req, uint64_t inode);
void plain_make(struct daemon *daemon, fuse_req_t req, uint64_t folder, const char *name,
	enum node_type type, mode_t mode);
void plain_symlink(struct daemon *daemon, fuse_req_t req, uint64_t folder, const char *name,
	const char *target);
void plain_link(
	struct daemon *daemon, fuse_req_t req, uint64_t inode, uint64_t folder, const char *name);
void plain_remove(struct daemon *daemon, fuse_req_t req, uint64_t folder, const char *name,
	enum node_type type);
void plain_rename(struct daemon *daemon, fuse_req_t req, uint64_t folder, const char *name,
	uint64_t to, const char *new_name, unsigned flags);

/* The functions from here to plain_fsync() handle open files in run/, files/ and declared/. */
void plain_open(struct daemon *daemon, fuse_req_t req, uint64_t unique, uint64_t inode, int flags);
void plain_create_open(struct daemon *daemon, fuse_req_t req, uint64_t folder, const char *name,
	mode_t mode, int flags);
bool plain_revive(struct daemon *daemon, struct carry_file *file);
bool plain_is_open(const struct handle *handle);
void plain_write(struct daemon *daemon, fuse_req_t req, struct handle *handle, const char *data,
	size_t size, off_t offset, const struct fuse_file_info *fi);
void plain_fsync(struct daemon *daemon, fuse_req_t req, uint64_t inode);

/* Returns a handle's file if the file was already removed when it was opened. Otherwise returns NULL. */
struct node *plain_removed(const struct handle *handle);

/* Replies to the open request with the FUSE id `unique` that `node` is open. With `created`, the reply also has the new
 * file's directory entry. */
void plain_reply_open(
	struct daemon *daemon, fuse_req_t req, uint64_t unique, struct node *node, bool created);

/* Recounts how often each file is open (node::opens), after the engine was replaced by a newly loaded one. */
void plain_recount(struct daemon *daemon);

/* At the server's start, recovers the writes to run/ and files/ that the log lacks, and deletes unlinked files that are
 * no longer open. `again` is true if only the previous server crashed, not the machine. */
void plain_recover(struct daemon *daemon, bool again);

#endif
