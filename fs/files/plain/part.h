/* The byte range of an fcntl(2) lock, called its part, and which mounts allow a part that is less than the whole file.
 *
 * Hosts do not share their page caches. SQLite's WAL mode relies on a shared mapping under locks on single bytes, so
 * across hosts it would lose rows without an error. Therefore a mount of a cluster allows either locks on parts or shared
 * mappings, never both. The choice is fixed at the time of the mount, because the kernel asks about mappings only
 * once. */
#ifndef FS_PART_H
#define FS_PART_H

#include <fcntl.h>

#include "core/state/range.h"

struct carry;
struct carry_pause;
struct daemon;

/* Return true if this mount locks parts of files, and if it allows shared mappings. */
bool mount_has_parts(const struct daemon *daemon);
bool mount_has_maps(const struct daemon *daemon);

/* Returns true if two parts have a byte in common. */
static inline bool parts_overlap(struct range a, struct range b)
{
	return a.start <= range_last(b) && b.start <= range_last(a);
}

/* Returns the union of two parts, or `a` if there is a gap between them. */
struct range parts_join(struct range a, struct range b);

/* Returns the part that a request of the kernel names. */
struct range part_of(const struct flock *lock);

/* Returns the reply to F_GETLK for a lock on a part. `pid` is its process on this host, or 0. */
struct flock part_flock(struct range part, int32_t pid);

/* Keeps the part of an interrupted waiter for the next server. `wait` is its carry_wait. Call it before wait_pause(). */
void part_pause(struct carry *carry, int32_t tid, uint32_t wait, struct range part);

/* Returns the part that an interrupted waiter had asked for. */
struct range part_of_pause(const struct carry *carry, const struct carry_pause *pause);

#endif
