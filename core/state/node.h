/* Stores the tree of files and folders in run/, files/ and declared/. rules/change.h has the operations on this tree.
 * The engine's host stores the files' contents.
 *
 * A node is an inode, and an entry is a directory entry. "File" below includes folders and symbolic links. */
#ifndef CORE_NODE_H
#define CORE_NODE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "event.h"
#include "core/base/list.h"
#include "core/base/timer.h"
#include "core/base/tree.h"

struct engine;
struct record;
struct user;

/* The node numbers of run/, files/ and declared/, and the lowest number of any other file. Numbers are never reused. */
#define NODE_RUN 1
#define NODE_FILES 2
#define NODE_DECLARED 3
#define NODE_ROOTS 3
#define NODE_FIRST 16
/* The highest node number accepted in a log. The daemon's inode numbers have room for twice as many nodes. */
#define NODE_LAST (1ULL << 43)
#define NODE_SIZE_MAX (1ULL << 40) /* no file in the tree may have more bytes than this */

/* A directory entry: one name of a file in one folder. */
struct dentry {
	struct tree_node by_name; /* link in the folder's node::entries */
	struct list same;         /* link in the file's node::names */
	struct node *folder, *node;
	char name[];
};

/* A number of files, and their total size in KiB. */
struct node_load {
	uint64_t count, kib;
};

/* Removed files that the kernel still refers to. The engine's host manages these nodes, and the engine's rules ignore
 * them. */
struct node_keep {
	struct tree nodes;
	struct list closed; /* the removed files that are not open, the oldest first */
	struct node_load closed_load, open_load;
};

/* A file, a folder or a symbolic link. */
struct node {
	struct tree_node by_number; /* link in engine::nodes */
	uint64_t number;
	enum node_type type;
	uint32_t mode, uid, gid; /* `mode` has only the permission bits */
	uint32_t links;          /* number of a file's names, or of a folder's subfolders */
	uint32_t opens;          /* number of current opens, counted by the host */
	uint32_t charged;        /* KiB that count towards the space limit of the file's owner */
	struct user *owner;
	/* The entries that name this node. A folder has at most one. */
	struct list names;
	struct tree entries;                  /* a folder's entries, sorted by name */
	uint64_t size;                        /* in bytes */
	uint64_t version;                     /* number of changes to the contents */
	int64_t atime_ns, mtime_ns, ctime_ns; /* nanoseconds since 1970 */
	int64_t made_ms;
	struct process_id maker;
	/* If a helper program such as mkdir(1) created the file: the process that ran the helper. */
	struct process_id patron;
	/* Only a cluster uses the next three members, see fs/cluster/machine/machine.h. */
	char *contents; /* the file's `size` bytes; freed with the node */
	/* The number of the cluster's batch that marked the file for removal, or 0. */
	uint64_t delete_pending;
	/* True if the file does not count towards the limits on files and space; see node_excuse(). */
	bool excused;
	/* The host's bookkeeping for files that the kernel refers to, see fs/engine/removed.h. */
	struct {
		/* Where node_destroy() moves the node. If NULL, node_destroy() frees the node. */
		struct node_keep *keep;
		uint64_t lookups; /* FUSE lookups that the kernel has not forgotten yet */
		struct list link; /* link in node_keep::closed */
		/* FUSE id of the last write to the removed file, so that a resent write is not applied twice. */
		uint64_t request;
		uint64_t shown; /* in a cluster: the `version` that the kernel has cached */
		/* Nonzero if a user has looked up this symbolic link in a world-writable folder, where another user may
		 * have put it as a trap. The value is that folder's node number, or MANY_FOLDERS for several. */
		uint64_t planted;
		bool removed; /* true if the file has been removed from the engine */
		bool stored;  /* true if the removed file has a copy in the state directory */
		bool in_run;  /* true if the file was in run/, which a reboot clears */
		bool entered; /* true if the folder may be a process's working directory */
	} kept;
	/* Writes are logged after a delay. These members describe the writes that are not logged yet. */
	struct timer timer; /* when to log the writes; in engine::writes */
	uint64_t changes;   /* number of writes that are not logged yet */
	uint32_t writer_uid;
	struct process_id writer;
};

/* Returns the file with this number, or NULL. */
struct node *node_find(const struct engine *engine, uint64_t number);

/* Returns the entry for a name in a folder, or NULL. */
struct dentry *entry_find(const struct node *folder, const char *name);

/* Returns the first entry of a folder whose name sorts after `name`, or NULL. "" finds the first one. */
struct dentry *entry_next(const struct node *folder, const char *name);

/* Iterates over all entries below `root`, each folder before its contents. Pass NULL as `entry` first, then the
 * previous result. Returns NULL at the end. */
const struct dentry *entry_after(const struct node *root, const struct dentry *entry);

/* Fills in a log record from which a replay can recreate the file. The record does not include the file's names. */
void node_record(const struct node *node, struct record *record);

/* Returns the number that the next new file gets. */
uint64_t node_next(const struct engine *engine);

/* Returns the file with the lowest number above `number`, or NULL. */
struct node *node_after(const struct engine *engine, uint64_t number);

/* Returns the name of the root folder with this node number: run, files or declared. */
const char *node_root_name(uint64_t number);

/* Returns the node number of the root folder (run/, files/ or declared/) that contains `folder`. */
uint64_t node_root(const struct node *folder);

/* Returns true if the folder is run/ or lies below run/. A reboot removes the files there. */
bool node_is_in_run(const struct node *folder);

/* Returns true if the file's last name was removed. Only processes that have the file open can still use it. */
static inline bool node_is_nameless(const struct node *node)
{
	return list_empty(&node->names) && node->number >= NODE_FIRST;
}

/* Returns the file's mode without the set-ID bits that must be cleared after a write or a change of owner. Otherwise
 * the changed file could be run with another user's rights. */
static inline uint32_t node_mode_without_setid(const struct node *node)
{
	const uint32_t set_ids = node->mode & 0010 ? 06000 : 04000;

	return node->type == NODE_FILE ? node->mode & ~set_ids : node->mode;
}

/* Returns the link count for stat(2). */
uint32_t node_links(const struct node *node);

/* Returns a node's parent folder. For a file with several hard links, uses the first. Returns NULL for run/, files/ and
 * declared/, and for a removed file. */
struct node *node_parent(const struct node *folder);

/* Writes the path of `name` in `folder`, such as "run/a/b.lock", and returns the path's length. If the path is too
 * long, "..." replaces its beginning. */
size_t node_path(const struct node *folder, const char *name, char path[PATH_ROOM]);

/* Writes the file's lock name into `name`. A lock on a file is named by the file's path, such as "run/a/b.lock".
 * base/path.h explains how a long path is shortened. */
void entry_lock_name(const struct dentry *entry, char name[NAME_MAX_LEN + 1]);

/* Writes the file's path into `name`, as entry_lock_name() does. For a file with several hard links, uses the first
 * one in node::names. Leaves `name` unchanged if `node` is NULL or has no directory entry. */
void node_lock_name(const struct node *node, char name[NAME_MAX_LEN + 1]);

/* Returns the file whose path is the lock name `name`, or NULL. Does not follow symbolic links. */
const struct node *node_at(const struct engine *engine, const char *name);

/* nodes_init() creates run/, files/ and declared/ in a new engine. nodes_finish() frees all files when the engine is
 * destroyed. */
void nodes_init(struct engine *engine);
void nodes_finish(struct engine *engine);

/* Allocates one node and one entry called `name` in advance, so that the next node_create() and entry_create() cannot
 * fail. Returns false if there is no memory. */
bool node_reserve(struct engine *engine, const char *name);

/* node_create() makes a file that has no name yet. entry_create() gives a file the name that was passed to
 * node_reserve(), which must be called first. */
struct node *node_create(struct engine *engine, uint64_t number, enum node_type type, uint32_t uid);
void entry_create(struct engine *engine, struct node *folder, struct node *node);

/* Removes one name of a file. The file itself is not destroyed. */
void entry_destroy(struct engine *engine, struct dentry *entry);

/* Removes a file from the engine, after its last name is gone. If the kernel still refers to the file (`kept.keep` is
 * set) and it is not open, moves the node to `kept.keep`. Otherwise frees the node. */
void node_destroy(struct engine *engine, struct node *node);

/* Keeps the node of a deleted file that the kernel still refers to: marks it as removed, and adds it to
 * node_keep::closed. */
void node_keep_add(struct node *node);

/* Removes everything in a folder. Returns the number of names removed. */
uint64_t node_clear(struct engine *engine, struct node *folder);

/* node_give() changes a file's owner, and node_resize() changes its size. Both update the owner's usage. A new owner
 * must already exist in the engine, see user_get(). */
void node_give(struct engine *engine, struct node *node, uint32_t uid);
void node_resize(struct engine *engine, struct node *node, uint64_t size);

/* Sets whether a file is exempt from the limits on files and space. A change of the file's owner or size ends the
 * exemption. The exemption is not saved. */
void node_excuse(struct engine *engine, struct node *node, bool excused);

/* Returns `size` in KiB, rounded up. A file counts that much towards the space limit. */
static inline uint32_t node_kib(uint64_t size)
{
	return (uint32_t)((size + 1023) / 1024);
}

/* The comparison function of the tree engine::nodes, which is sorted by node number. */
int node_compare(const void *number, const struct tree_node *node);

#endif
