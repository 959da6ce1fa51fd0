/* Keeps deleted files of the log open until their readers have finished them. Such a file is called a spare.
 *
 * Locks matter more than readers, so spares are limited. Their bytes are at most twice disk::keep, or 8 MiB if that is
 * more. They use at most an eighth of the server's descriptors. The oldest spares are closed first, and all are closed
 * when the disk has less than disk::keep free. They do not outlive the server.
 *
 * A disk takes milliseconds to free a file, in the last close or in the deletion of a closed file. So every file is open
 * while it is deleted, and a thread closes it. */
#ifndef FS_SPARES_H
#define FS_SPARES_H

#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

#include "fs/store/segment.h"

/* The range of log offsets that one reader still wants. A deleted file in that range stays open for the reader. */
struct pin {
	uint64_t from, to;
	struct pin *next; /* the next pin in the list spares::pins */
};

/* The deleted log files that stay open for readers, and the ranges that those readers want. Initialize it with zeros. */
struct spares {
	struct pin *pins;
	struct spare *files; /* the deleted log files that are still open, oldest first; owned */
	size_t count;
	uint64_t size; /* the total size of `files`, in bytes */
};

/* spares_pin() registers a range of the log that a reader wants to stay readable. spares_unpin() removes the range
 * again. */
void spares_pin(struct spares *spares, struct pin *pin);
void spares_unpin(struct spares *spares, struct pin *pin);

/* Deletes a segment of the log from `dir`. If a reader still wants its lines, keeps the file open, within limits that
 * depend on `keep`. */
void spares_delete(struct spares *spares, int dir, const struct segment *segment, uint64_t keep);

/* Closes the deleted log files that no reader wants any more. */
void spares_sweep(struct spares *spares);

/* Closes all deleted log files that are still open. It does so at once, not in a thread, since their disk space is
 * needed now. */
void spares_clear(struct spares *spares);

/* Returns the first log offset at or after `offset` that a reader with this `pin` can still read from a deleted file.
 * Returns UINT64_MAX if there is none. */
uint64_t spares_next(const struct spares *spares, const struct pin *pin, uint64_t offset);

/* Reads the log at `offset` from a deleted but still open file, at most up to that file's end. Returns the number of
 * bytes, or -1 if no such file has the offset or the read fails. */
ssize_t spares_read(const struct spares *spares, uint64_t offset, char *data, size_t len);

#endif
