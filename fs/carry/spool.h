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

/* A batch of FUSE requests ends once more than this many bytes have been read. */
#define SPOOL_BATCH (128U << 10)
/* The size of the buffer that FUSE requests are read into. It has room for SPOOL_BATCH bytes and one more request of
 * the largest size, even with pages of 64 KiB. */
#define SPOOL_INTAKE (17U << 20)
#define SPOOL_BITS 22                   /* number of bits in the index of a spool_block */
#define SPOOL_BLOCKS (1U << SPOOL_BITS) /* the size of spool_shared::blocks; index 0 is not used */
/* The bytes of a request that one block stores. A FUSE OPEN fits into one block, since trailing zeroes are not stored. */
#define SPOOL_BLOCK_DATA 44
/* The capacity of spool::dropped, which lists the saved requests to free. It is enough for a usual batch. */
#define SPOOL_DROPPED 256

/* One piece of a FUSE request that is saved in the spool. Blocks are small, since each waiter needs one or two. */
struct spool_block {
	/* True in the first block of a saved request. */
	uint32_t begins : 1;
	/* The index of the request's next block, or in a free block of the next free block; 0 at the end. */
	uint32_t next : SPOOL_BITS;
	/* In a request's first block: this server's reference count of the saved request. */
	uint32_t users : 8;
	char data[SPOOL_BLOCK_DATA];
};

/* The part of the spool that lies in shared memory. If all its bytes are zero, the spool is empty. */
struct spool_shared {
	/* Equals carry_head::server_start_ns if the spool has every unanswered request. */
	uint64_t keeper;
	uint32_t used; /* the offset in `intake` at which the next request is read */
	uint32_t last; /* the highest index in `blocks` that was ever in use */
	_Alignas(uint64_t) char intake[SPOOL_INTAKE];
	struct spool_block blocks[SPOOL_BLOCKS];
};

struct spool {
	struct spool_shared *shared;
	uint32_t free; /* the index of the first free block, or 0 */
	/* The saved requests that have had no references since the last spool_sweep(), which may free them. */
	uint32_t dropped[SPOOL_DROPPED];
	/* The number of additions to `dropped`. Above SPOOL_DROPPED that list is incomplete, and spool_sweep() checks
	 * all saved requests. */
	size_t n_dropped;
	bool overflowed; /* true once a request could not be saved for lack of room */
};

/* Takes over the spool that the previous server left. Its requests stay saved until the next spool_sweep(), or longer
 * if spool_hold() is called for them. Returns false if the spool is corrupt. */
bool spool_open(struct spool *spool, struct spool_shared *shared);

/* Returns the address to read the next FUSE request into. Unless spool_is_full(), the largest request fits there. */
void *spool_intake(const struct spool *spool);

/* Advances spool_intake() past a request of `len` bytes that was just read. */
void spool_advance(struct spool *spool, size_t len);

/* Returns true if the spool's read buffer is so full that the current batch of requests must end before the next read. */
bool spool_is_full(const struct spool *spool);

/* Empties the spool's read buffer. Each request in it must have been answered, or saved with spool_add(). */
void spool_rewind(struct spool *spool);

/* Saves a copy of a FUSE request in the spool, with a reference count of 0. Returns the copy's number, or 0 if there is
 * no room. */
uint32_t spool_add(struct spool *spool, const void *data, size_t len);

/* spool_hold() raises the reference count of the saved request `copy`, and spool_drop() lowers it. Both do nothing if
 * `copy` is 0. */
void spool_hold(struct spool *spool, uint32_t copy);
void spool_drop(struct spool *spool, uint32_t copy);

/* Frees the saved requests whose reference count is 0. They must have been answered by now. */
void spool_sweep(struct spool *spool);

/* Iterates over the saved requests. Returns the number of the first one after `copy`, or 0 at the end. Begin with 0. */
uint32_t spool_next(const struct spool *spool, uint32_t copy);

/* Copies up to `room` bytes of the saved request `copy` into `to`. Returns the request's whole length. */
size_t spool_read(const struct spool *spool, uint32_t copy, void *to, size_t room);

#endif
