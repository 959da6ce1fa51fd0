/* Handles the byte ranges of fcntl(2) locks, called parts, and decides whether a mount allows locks on less than a
 * whole file.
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

/* mount_has_parts() returns true if this mount allows locks on byte ranges. mount_has_maps() returns true if it allows
 * shared memory mappings. */
bool mount_has_parts(const struct daemon *daemon);
bool mount_has_maps(const struct daemon *daemon);

/* Returns true if two byte ranges have a byte in common. */
static inline bool parts_overlap(struct range a, struct range b)
{
	return a.start <= range_last(b) && b.start <= range_last(a);
}

/* Returns the union of two byte ranges, or `a` if there is a gap between them. */
struct range parts_join(struct range a, struct range b);

/* Returns the byte range that a struct flock from the kernel describes. */
struct range part_of(const struct flock *lock);

/* Returns the reply to F_GETLK that describes a lock on the byte range `part`. `pid` is the holder, or 0 if that is not
 * on this host. */
struct flock part_flock(struct range part, int32_t pid);

/* Saves in the carry which byte range an interrupted waiter had asked for, so that the next server knows it. `wait` is
 * the index of the waiter's carry_wait. Call it before wait_pause(). */
void part_pause(struct carry *carry, int32_t tid, uint32_t wait, struct range part);

/* Returns the byte range that an interrupted waiter had asked to lock. */
struct range part_of_pause(const struct carry *carry, const struct carry_pause *pause);

#endif
