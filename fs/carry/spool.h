/* The spool keeps the bytes of every FUSE request that was read and may be unanswered. The next server handles those
 * requests again, on any kernel.
 *
 * The server reads requests straight into a shared buffer, the intake, so a crash right after a read loses no request.
 * The intake is emptied after each batch. A request that outlasts its batch is copied into a chain of blocks.
 *
 * A request stays in the spool for a short time after its reply. The kernel knows which requests still wait: see
 * wire_waits(). */
#ifndef FS_SPOOL_H
#define FS_SPOOL_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define SPOOL_BATCH (128U << 10)        /* bytes of the intake after which a batch ends */
#define SPOOL_INTAKE (17U << 20)        /* SPOOL_BATCH and wire_room(), with pages of 64 KiB too */
#define SPOOL_BITS 22                   /* of the number of a block */
#define SPOOL_BLOCKS (1U << SPOOL_BITS) /* block 0 is not used */
#define SPOOL_BLOCK_DATA 44 /* an OPEN fits, since a copy leaves out the zeroes at its end */
#define SPOOL_DROPPED 256   /* more than a batch usually drops */

/* It is small, since each waiter has one or two. */
struct spool_block {
	uint32_t begins : 1;        /* a request begins here, and its header has its length */
	uint32_t next : SPOOL_BITS; /* the request's next block, or the next free one */
	uint32_t users : 8;         /* of that request, in this server */
	char data[SPOOL_BLOCK_DATA];
};

/* The part in the shared memory. Zeroes are an empty spool. */
struct spool_shared {
	/* Equals carry_head::server_start_ns if no request is missing. A server without a spool changes only that member. */
	uint64_t keeper;
	uint32_t used; /* the bytes of the intake before the request that is read next */
	uint32_t last; /* the highest block that was ever in use */
	_Alignas(uint64_t) char intake[SPOOL_INTAKE];
	struct spool_block blocks[SPOOL_BLOCKS];
};

struct spool {
	struct spool_shared *shared;
	uint32_t free;                   /* the first free block, or 0 */
	uint32_t dropped[SPOOL_DROPPED]; /* copies that had no user since the last sweep */
	size_t n_dropped; /* if that is more than fit, the sweep looks at all copies */
	bool overflowed;  /* a request found no room */
};

/* Takes over a spool. All requests in it get copies without users, which last until spool_sweep(). Returns false if it is corrupt. */
bool spool_open(struct spool *spool, struct spool_shared *shared);

/* Returns where the next request is to be read. There are wire_room() bytes unless spool_is_full(). */
void *spool_intake(const struct spool *spool);

/* Moves on after a request of `len` bytes was read. */
void spool_advance(struct spool *spool, size_t len);

/* Returns true if the batch has to end before the next read. */
bool spool_is_full(const struct spool *spool);

/* Empties the intake. Each request in it is answered or has a copy. */
void spool_rewind(struct spool *spool);

/* Makes a copy of a whole request, without users. Returns its number, or 0 if there is no room. */
uint32_t spool_add(struct spool *spool, const void *data, size_t len);

/* Add and remove a user of a copy. Both ignore the number 0. */
void spool_hold(struct spool *spool, uint32_t copy);
void spool_drop(struct spool *spool, uint32_t copy);

/* Frees the copies without users. Their requests are answered. */
void spool_sweep(struct spool *spool);

/* Returns the number of the next copy after `copy`, or 0. Begin with 0. */
uint32_t spool_next(const struct spool *spool, uint32_t copy);

/* Reads up to `room` bytes of a copy. Returns its whole length. */
size_t spool_read(const struct spool *spool, uint32_t copy, void *to, size_t room);

#endif
