/* Keeps removed files of run/ and files/ for as long as the kernel still refers to them.
 *
 * A path is resolved by one request and used by the next. A file that is removed in between must still have its attributes
 * and contents, as on a disk. So the host counts the kernel's lookups, and keeps a file that leaves the engine until the
 * kernel has forgotten them. Such a file is this host's own: it is in no log and counts towards no user's limit.
 *
 * The oldest closed files are dropped early if there are too many, and all of them when the server ends. Their requests then
 * get ESTALE, at which the kernel resolves the path once more. A file that is opened gets a copy in the state directory, so
 * its descriptors survive the server. */
#ifndef FS_REMOVED_H
#define FS_REMOVED_H

#include "core/state/node.h"
#include "files.h"

/* The most removed files that are kept while they are open, and also the most that are kept while closed. Each of the
 * two sets may use as much space as the option max_space allows. */
#define REMOVED_MAX 4096

/* The limit, in KiB, on the total size of the removed files that are kept although no process has them open. A single
 * file may exceed it. The limit is needed because the kernel may never send FORGET for a file that another host has
 * removed. */
#define REMOVED_CLOSED_KIB (32 * 1024)

/* A removed file's copy is stored (fs/store/contents.h) under the file's number plus REMOVED_COPY. */
#define REMOVED_COPY (1ULL << 46)

/* removed_init() creates the empty table of removed files, and removed_finish() frees its memory. */
void removed_init(struct host *host);
void removed_finish(struct host *host);

/* Returns the removed file with this number, or NULL. */
struct node *removed_find(const struct host *host, uint64_t number);

/* removed_note_lookup() counts one more kernel lookup of a file that the engine has. removed_forget() subtracts the
 * `lookups` of a FORGET, and frees a removed, closed file that has none left. */
void removed_note_lookup(struct host *host, struct node *node);
void removed_forget(struct host *host, uint64_t number, uint64_t lookups);

/* Frees the oldest removed files that are not open, until the rest fit the limits. With `all` it frees every such file,
 * to make room on the disk. */
void removed_trim(struct host *host, bool all);

/* Updates the lookup counts after a cluster's host has loaded a new engine. If `known` is true, the kernel may already
 * refer to any of that engine's files, so each counts as looked up. */
void removed_reload(struct host *host, bool known);

/* Copies a removed file to the state directory, so that it can be opened. Returns false if it is no regular file, too
 * many removed files are open, or the copy cannot be written. */
bool removed_prepare(struct host *host, struct node *node);

/* removed_open() counts an open of a removed file, after removed_prepare(). removed_close() counts the close, and may
 * free the file. */
void removed_open(struct host *host, struct node *node);
void removed_close(struct host *host, struct node *node);

/* Returns a removed file that was open in the previous server. Returns NULL with errno set if there is none. */
struct node *removed_revive(struct host *host, uint64_t number);

/* After a restart, deletes the copies of removed files that are no longer open. On a single host, files_clean() does
 * that instead. */
void removed_clean(struct host *host);

/* The operations that read and change removed files. A read needs removed_prepare() first. A truncation may free the
 * file. */
extern const struct file_backend files_removed;

#endif
