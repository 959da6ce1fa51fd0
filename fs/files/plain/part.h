/* The bytes that a call of fcntl(2) is about, and the mounts on which they may be less than the whole file.
 *
 * Hosts do not share their page caches. SQLite's WAL mode relies on a shared mapping under locks on single bytes, so
 * across hosts it would lose rows without an error. Therefore a mount of a cluster has parts or shared mappings, never
 * both. The choice is fixed when it is mounted, because the kernel asks about mappings only once. */
#ifndef FS_PART_H
#define FS_PART_H

#include <fcntl.h>
#include <stdbool.h>
#include <stdint.h>

struct carry;
struct carry_pause;
struct daemon;

/* As in struct locker: the number of bytes left out at each end. Zeros mean the whole file. */
struct part {
	uint64_t start, tail;
};

/* Return true if this mount locks parts of files, and if it allows shared mappings. */
bool mount_has_parts(const struct daemon *daemon);
bool mount_has_maps(const struct daemon *daemon);

/* Returns true if a part is less than the whole file. */
static inline bool part_is_proper(struct part part)
{
	return part.start || part.tail;
}

/* Returns the offset of a part's last byte. */
static inline uint64_t part_last(struct part part)
{
	return INT64_MAX - part.tail;
}

/* Returns true if two parts have a byte in common. */
static inline bool parts_overlap(struct part a, struct part b)
{
	return a.start <= part_last(b) && b.start <= part_last(a);
}

/* Returns the union of two parts, or `a` if there is a gap between them. */
struct part parts_join(struct part a, struct part b);

/* Returns the part that a request of the kernel names. */
struct part part_of(const struct flock *lock);

/* Returns the reply to F_GETLK for a lock on a part. `pid` is its process on this host, or 0. */
struct flock part_flock(struct part part, bool shared, int32_t pid);

/* Keeps the part of an interrupted waiter for the next server. `wait` is its carry_wait. Call it before wait_pause(). */
void part_pause(struct carry *carry, int32_t tid, uint32_t wait, struct part part);

/* Returns the part that an interrupted waiter had asked for. */
struct part part_of_pause(const struct carry *carry, const struct carry_pause *pause);

#endif
