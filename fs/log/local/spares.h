/* Spares: files of the log that are deleted, but stay open because a reader has not finished them.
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

/* The part of the log that one reader still wants. */
struct pin {
	uint64_t from, to;
	struct pin *next; /* spares::pins */
};

/* Empty when it is all zeros. */
struct spares {
	struct pin *pins;
	struct spare *files; /* the oldest first; owned */
	size_t count;
	uint64_t size; /* bytes of all */
};

/* Add a pin, and remove one. */
void spares_pin(struct spares *spares, struct pin *pin);
void spares_unpin(struct spares *spares, struct pin *pin);

/* Deletes a file in `dir`, and keeps it open if a pin wants it. */
void spares_delete(struct spares *spares, int dir, const struct segment *segment, uint64_t keep);

/* Closes the files that no pin wants any more. */
void spares_sweep(struct spares *spares);

/* Closes all files that are still kept. It uses no thread, since their space is needed now. */
void spares_clear(struct spares *spares);

/* Returns the first offset from this one on that a spare has for a pin, or UINT64_MAX. */
uint64_t spares_next(const struct spares *spares, const struct pin *pin, uint64_t offset);

/* Reads at such an offset, up to the end of its file. Returns -1 if it cannot. */
ssize_t spares_read(const struct spares *spares, uint64_t offset, char *data, size_t len);

#endif
