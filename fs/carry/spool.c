/* See spool.h. */
#include "spool.h"

#include <linux/fuse.h>
#include <string.h>

#include "barrier.h"

#define HEADER sizeof(struct fuse_in_header)

static size_t aligned(size_t len)
{
	return (len + 7) & ~(size_t)7;
}

static size_t part_of(size_t len, size_t at)
{
	return len - at < SPOOL_BLOCK_DATA ? len - at : SPOOL_BLOCK_DATA;
}

static size_t len_of(const void *request)
{
	uint32_t len;

	memcpy(&len, request, sizeof(len));
	return len;
}

static void block_free(struct spool *spool, uint32_t index)
{
	spool->shared->blocks[index].next = spool->free;
	spool->free = index;
}

/* Allocates a block and returns its index, or 0 if all blocks are in use. */
static uint32_t block_take(struct spool *spool)
{
	struct spool_shared *shared = spool->shared;
	const uint32_t index = spool->free;

	if (!index)
		return shared->last + 1 < SPOOL_BLOCKS ? ++shared->last : 0;
	spool->free = shared->blocks[index].next;
	return index;
}

static void chain_free(struct spool *spool, uint32_t index)
{
	while (index) {
		const uint32_t next = spool->shared->blocks[index].next;

		block_free(spool, index);
		index = next;
	}
}

/* Sets the reference count of a saved request to 0, and lists the request for the next spool_sweep(). */
static void copy_list(struct spool *spool, uint32_t copy)
{
	spool->shared->blocks[copy].users = 0;
	if (spool->n_dropped < SPOOL_DROPPED)
		spool->dropped[spool->n_dropped] = copy;
	spool->n_dropped++;
}

/* Marks the blocks of the saved request that begins at `index` as used. Returns false if the chain is corrupt, for
 * example if it is too long for the request or shares a block with another request. */
static bool chain_mark(struct spool_shared *shared, uint32_t index)
{
	const size_t len = len_of(shared->blocks[index].data);

	for (size_t at = 0; index && at < len; at += SPOOL_BLOCK_DATA) {
		if (index > shared->last || shared->blocks[index].users)
			return false;
		shared->blocks[index].users = 1;
		index = shared->blocks[index].next;
	}
	return index == 0 && len >= HEADER && len <= SPOOL_INTAKE;
}

/* Rebuilds the list of free blocks, and lists each saved request for the next spool_sweep(). Returns false if a
 * saved request is corrupt. */
static bool blocks_check(struct spool *spool)
{
	struct spool_shared *shared = spool->shared;

	for (uint32_t i = 1; i <= shared->last; i++)
		shared->blocks[i].users = 0;
	for (uint32_t copy = 0; (copy = spool_next(spool, copy));)
		if (!chain_mark(shared, copy))
			return false;
	for (uint32_t i = shared->last; i > 0; i--)
		if (shared->blocks[i].begins)
			copy_list(spool, i);
		else if (!shared->blocks[i].users)
			block_free(spool, i);
	return true;
}

/* Saves the requests that the previous server left in the read buffer, and empties that buffer. This includes a
 * request at the offset `used`, since that server may have crashed between the read and spool_advance(). */
static void intake_save(struct spool *spool)
{
	const struct spool_shared *shared = spool->shared;

	for (size_t at = 0, len; at <= shared->used; at += aligned(len)) {
		len = len_of(shared->intake + at);
		if (len < HEADER || len > SPOOL_INTAKE - at)
			break;
		spool_add(spool, shared->intake + at, len);
	}
	spool_rewind(spool);
}

bool spool_open(struct spool *spool, struct spool_shared *shared)
{
	*spool = (struct spool){.shared = shared};
	if (shared->last >= SPOOL_BLOCKS || shared->used > SPOOL_INTAKE - HEADER ||
		!blocks_check(spool))
		return false;
	intake_save(spool);
	return true;
}

void *spool_intake(const struct spool *spool)
{
	return spool->shared->intake + spool->shared->used;
}

void spool_advance(struct spool *spool, size_t len)
{
	struct spool_shared *shared = spool->shared;
	const size_t used = shared->used + aligned(len);

	/* Clear the place of the next request's header. The old bytes there may be the data of a write, which the
	 * next server must never mistake for a request. */
	memset(shared->intake + used, 0, HEADER);
	in_this_order();
	shared->used = (uint32_t)used;
}

bool spool_is_full(const struct spool *spool)
{
	return spool->shared->used > SPOOL_BATCH;
}

void spool_rewind(struct spool *spool)
{
	const uint32_t none = 0;

	in_this_order(); /* spool_add() must be done before the buffer is emptied */
	spool->shared->used = 0;
	in_this_order();
	memcpy(spool->shared->intake, &none, sizeof(none));
}

uint32_t spool_add(struct spool *spool, const void *data, size_t len)
{
	struct spool_block *blocks = spool->shared->blocks;
	uint32_t first = 0;

	while (len > HEADER && ((const char *)data)[len - 1] == 0)
		len--;
	for (size_t n = (len + SPOOL_BLOCK_DATA - 1) / SPOOL_BLOCK_DATA; n-- > 0;) {
		const size_t at = n * SPOOL_BLOCK_DATA;
		const uint32_t index = block_take(spool);

		if (!index) {
			chain_free(spool, first);
			spool->overflowed = true;
			spool->shared->keeper = UINT64_MAX;
			return 0;
		}
		memset(blocks[index].data, 0, SPOOL_BLOCK_DATA);
		memcpy(blocks[index].data, (const char *)data + at, part_of(len, at));
		blocks[index].next = first;
		first = index;
	}
	in_this_order();
	blocks[first].begins = true;
	copy_list(spool, first);
	return first;
}

void spool_hold(struct spool *spool, uint32_t copy)
{
	if (copy)
		spool->shared->blocks[copy].users++;
}

void spool_drop(struct spool *spool, uint32_t copy)
{
	struct spool_block *block = &spool->shared->blocks[copy];

	if (copy && --block->users == 0)
		copy_list(spool, copy);
}

static void copy_sweep(struct spool *spool, uint32_t copy)
{
	struct spool_block *block = &spool->shared->blocks[copy];

	if (!block->begins || block->users)
		return;
	block->begins = false;
	in_this_order();
	chain_free(spool, copy);
}

void spool_sweep(struct spool *spool)
{
	if (spool->n_dropped > SPOOL_DROPPED)
		for (uint32_t copy = spool->shared->last; copy > 0; copy--)
			copy_sweep(spool, copy);
	else
		for (size_t i = 0; i < spool->n_dropped; i++)
			copy_sweep(spool, spool->dropped[i]);
	spool->n_dropped = 0;
}

uint32_t spool_next(const struct spool *spool, uint32_t copy)
{
	while (++copy <= spool->shared->last)
		if (spool->shared->blocks[copy].begins)
			return copy;
	return 0;
}

size_t spool_read(const struct spool *spool, uint32_t copy, void *to, size_t room)
{
	const struct spool_block *blocks = spool->shared->blocks;
	const size_t len = len_of(blocks[copy].data), count = len < room ? len : room;

	memset(to, 0, count);
	for (size_t at = 0; copy && at < count; at += SPOOL_BLOCK_DATA, copy = blocks[copy].next)
		memcpy((char *)to + at, blocks[copy].data, part_of(count, at));
	return len;
}
