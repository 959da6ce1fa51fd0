/* Stores the contents of the files in run/ and files/. Each file's contents lie in the folder "contents" of the state
 * directory, named by the file's number. An empty file has no entry there. The log decides which entries are valid, and
 * how long they are.
 *
 * A symbolic link is stored as a real symbolic link. Most file systems keep a link's target with its name, so the
 * target is synced along with the log. */
#ifndef FS_CONTENTS_H
#define FS_CONTENTS_H

#include <limits.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

#define CONTENTS_OPEN 16 /* descriptors kept open for the files used last */
#define CONTENTS_SUM 33  /* bytes of the text from contents_sum(), with its NUL */

struct contents {
	int state; /* a descriptor of the state directory that `dir` and `open` refer to */
	int dir;   /* a descriptor of the folder "contents"; -1 until it is needed */
	bool kept; /* `dir` was synced, so it survives a power failure */
	struct {
		uint64_t node; /* the file's number; 0 if this entry is free */
		int fd;
	} open[CONTENTS_OPEN];
	unsigned next; /* the index in `open` of the descriptor to close next */
	/* The numbers of deleted files whose contents are yet to be removed; owned. */
	uint64_t *buried;
	size_t n_buried;
	uint64_t sweep_ns; /* CLOCK_MONOTONIC, when to call contents_sweep(), or NEVER */
};

void contents_init(struct contents *contents);

/* Closes all descriptors, and discards the list of contents that were to be removed later. */
void contents_close(struct contents *contents);

/* Reads from the file with the number `node`, whose size is `size` according to the log. In all these functions `state`
 * is a descriptor of the state directory. Returns the number of bytes, or -1 with errno set. */
ssize_t contents_read(struct contents *contents, int state, uint64_t node, uint64_t size,
	char *data, size_t len, uint64_t offset);

/* Returns true if the disk of this descriptor has room for `more` bytes besides what is reserved for the log. */
bool contents_room(int fd, size_t more);

/* Writes all of `data` to a file that has `size` bytes. If that fails, the size stays the same. Returns 0 or an errno.
 * ENOSPC comes while there is still room for the log, so that files can be deleted on a full disk. */
int contents_write(struct contents *contents, int state, uint64_t node, uint64_t size,
	const char *data, size_t len, uint64_t offset);

/* Stores `target` as the target of the symbolic link with the number `node`. Returns 0 or an errno. */
int contents_link(struct contents *contents, int state, uint64_t node, const char *target);

/* Reads the target of a symbolic link as a string. Returns false, with errno set, if that fails. */
bool contents_target(struct contents *contents, int state, uint64_t node, char target[PATH_MAX]);

/* Changes the size of a file from `size` to `to` bytes. Returns 0 or an errno. */
int contents_resize(
	struct contents *contents, int state, uint64_t node, uint64_t size, uint64_t to);

/* Syncs the contents of a file. Returns 0 or an errno. */
int contents_sync(struct contents *contents, int state, uint64_t node);

/* Removes the contents of a deleted file. */
void contents_remove(struct contents *contents, int state, uint64_t node);

/* Schedules the contents of a deleted file for removal in some seconds. They must stay until the log is synced, since a
 * power failure could undo the deletion. */
void contents_bury(struct contents *contents, uint64_t node);

/* Removes some of the contents that contents_bury() has scheduled for removal. Sync the log first, so that the
 * deletions are final. */
void contents_sweep(struct contents *contents, int state);

/* Finds the size of a file on the disk and the time of its last write. On failure, returns false with errno set. */
bool contents_look(
	struct contents *contents, int state, uint64_t node, uint64_t *size, int64_t *mtime_ns);

/* Copies all contents into the state directory `state` when the log moves there, and uses the copies from then on. A
 * log that is already there may have files with the same numbers. So contents_clean() accepts the copies only once the
 * log's next file number is at least `since`. Returns 0 or an errno. */
int contents_move(struct contents *contents, int state, uint64_t since);

/* contents_clean() schedules for removal the contents of each file for which `stays` returns false. It also gives valid
 * copies from contents_move() their final names. `next` is the log's next file number. If the log
 * is `damaged`, unwanted contents are quarantined instead, since a lost line may have named them. Returns how many were
 * quarantined. */
typedef bool contents_stays(const void *context, uint64_t node);
unsigned contents_clean(struct contents *contents, int state, uint64_t next, bool damaged,
	contents_stays *stays, const void *context);

/* Writes a keyed hash of the contents, which identifies them without revealing them. Only the state directory has the
 * key. Writes "" if the contents cannot be read. */
void contents_sum(
	struct contents *contents, int state, uint64_t node, uint64_t size, char sum[CONTENTS_SUM]);

#endif
