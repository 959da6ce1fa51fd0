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

/* The most files that are kept closed, and the most that are kept open. Each group may also have as many KiB as max_space. */
#define REMOVED_MAX 4096

/* The most KiB in closed files, unless it is one file. The kernel may never forget those that another host has removed. */
#define REMOVED_CLOSED_KIB (32 * 1024)

/* Added to the number of a removed file, this is the number of its copy in fs/store/contents.h. */
#define REMOVED_COPY (1ULL << 46)

/* Make the empty table, and free its memory. */
void removed_init(struct host *host);
void removed_finish(struct host *host);

/* Returns the removed file with this number, or NULL. */
struct node *removed_find(const struct host *host, uint64_t number);

/* Count that the kernel has looked up a file of the engine once more, and that it has forgotten lookups of any file. */
void removed_note_lookup(struct host *host, struct node *node);
void removed_forget(struct host *host, uint64_t number, uint64_t lookups);

/* Drops the oldest closed files while there are too many. `all`: drops every closed file, to make room on the disk. */
void removed_trim(struct host *host, bool all);

/* The engine of a cluster was replaced. `known`: the kernel may refer to any of its files. */
void removed_reload(struct host *host, bool known);

/* Makes a removed file ready to be opened. Returns false if too many are open, or its copy cannot be written. */
bool removed_prepare(struct host *host, struct node *node);

/* Count an open of a prepared file, and its close. The close may free the file. */
void removed_open(struct host *host, struct node *node);
void removed_close(struct host *host, struct node *node);

/* Returns a removed file that was open in the previous server. Returns NULL with errno set if there is none. */
struct node *removed_revive(struct host *host, uint64_t number);

/* Deletes the copies that no revived file needs. A single host has files_clean() for that. */
void removed_clean(struct host *host);

/* Reads from a prepared file, and changes any removed file. A truncation may drop the file. */
extern const struct file_backend files_removed;

#endif
