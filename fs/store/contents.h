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
	int state; /* the state directory that the other members belong to */
	int dir;   /* "contents" in it; -1 until it is needed */
	bool kept; /* `dir` was synced, so it survives a power failure */
	struct {
		uint64_t node; /* 0: none */
		int fd;
	} open[CONTENTS_OPEN];
	unsigned next;    /* the one to close next */
	uint64_t *buried; /* numbers of files, see contents_bury(); owned */
	size_t n_buried;
	uint64_t sweep_ns; /* CLOCK_MONOTONIC, when to call contents_sweep(), or NEVER */
};

void contents_init(struct contents *contents);

/* Closes all descriptors, and forgets what is buried. */
void contents_close(struct contents *contents);

/* Reads from a file that has `size` bytes by the log. `state` is the state directory, here and below. Returns the number
 * of bytes, or -1 with errno set. */
ssize_t contents_read(struct contents *contents, int state, uint64_t node, uint64_t size,
	char *data, size_t len, uint64_t offset);

/* Returns true if the disk of this descriptor has room for `more` bytes besides what is reserved for the log. */
bool contents_room(int fd, size_t more);

/* Writes all of `data` to a file that has `size` bytes. If that fails, the size stays the same. Returns 0 or an errno.
 * ENOSPC comes while there is still room for the log, so that files can be deleted on a full disk. */
int contents_write(struct contents *contents, int state, uint64_t node, uint64_t size,
	const char *data, size_t len, uint64_t offset);

/* Creates a symbolic link. Returns 0 or an errno. */
int contents_link(struct contents *contents, int state, uint64_t node, const char *target);

/* Reads the target of a symbolic link, with a NUL. Returns false with errno set. */
bool contents_target(struct contents *contents, int state, uint64_t node, char target[PATH_MAX]);

/* Changes the size of a file from `size` to `to` bytes. Returns 0 or an errno. */
int contents_resize(
	struct contents *contents, int state, uint64_t node, uint64_t size, uint64_t to);

/* Syncs the contents of a file. Returns 0 or an errno. */
int contents_sync(struct contents *contents, int state, uint64_t node);

/* Removes the contents of a deleted file. */
void contents_remove(struct contents *contents, int state, uint64_t node);

/* Removes the contents of a deleted file some seconds later. A power failure may lose the line about the deletion, and
 * the file then needs its contents again. */
void contents_bury(struct contents *contents, uint64_t node);

/* Removes some of the buried contents. Sync the log before, so that the deletions are final. */
void contents_sweep(struct contents *contents, int state);

/* Finds the size of a file on the disk and the time of its last write. Returns false if it is not there. */
bool contents_look(
	struct contents *contents, int state, uint64_t node, uint64_t *size, int64_t *mtime_ns);

/* Follows the log to another state directory: copies all contents there, and uses the copies from then on. A log that
 * already exists there may have files with the same numbers. So the copies are valid only for a log whose next new file
 * has a number of `since` or above, see contents_clean(). Returns 0 or an errno. */
int contents_move(struct contents *contents, int state, uint64_t since);

/* Copies all contents in a state directory, with `since` added to the numbers of their files. The copies are valid under
 * the same condition. Returns 0 or an errno. */
int contents_raise(int state, uint64_t since);

/* Buries the contents that `stays` rejects, and gives valid copies their final names. `next` is the number of the next
 * new file. If the log is `damaged`, a lost line may have named the rejected contents, so they are quarantined instead.
 * Returns how many were quarantined. */
typedef bool contents_stays(const void *context, uint64_t node);
unsigned contents_clean(struct contents *contents, int state, uint64_t next, bool damaged,
	contents_stays *stays, const void *context);

/* Writes a keyed hash of the contents, which identifies them without revealing them. Only the state directory has the
 * key. Writes "" if the contents cannot be read. */
void contents_sum(
	struct contents *contents, int state, uint64_t node, uint64_t size, char sum[CONTENTS_SUM]);

#endif
