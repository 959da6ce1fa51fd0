/* Implements the simulator's allocator, to which the linker redirects all allocations. The allocator can fail on demand,
 * and it frees a server's memory when that server ends. See world.h. */
#include <malloc.h>
#include <stdlib.h>
#include <zstd.h>
#include <zstd_errors.h>

#include "world.h"

void *__real_realloc(void *memory, size_t size);
void __real_free(void *memory);
void *__wrap_realloc(void *memory, size_t size);
void *__wrap_malloc(size_t size);
void *__wrap_calloc(size_t count, size_t size);
void __wrap_free(void *memory);
typeof(ZSTD_compress) __real_ZSTD_compress, __wrap_ZSTD_compress;
typeof(ZSTD_decompress) __real_ZSTD_decompress, __wrap_ZSTD_decompress;

#define BLOCK_MAX (64 << 20)

static bool fails(struct heap *heap)
{
	if (!heap || !heap->failures)
		return false;
	if (heap->fails_in) {
		heap->fails_in--;
		return false;
	}
	heap->failures--;
	tell("an allocation fails");
	return true;
}

void *__wrap_realloc(void *memory, size_t size)
{
	struct list *block = memory ? (struct list *)memory - 1 : NULL;

	if (size > BLOCK_MAX || fails(world.heap))
		return NULL;
	if (block)
		list_remove(block);
	if (!(block = __real_realloc(block, sizeof(*block) + size)))
		abort();
	list_init(block);
	if (world.heap)
		list_add_before(&world.heap->blocks, block);
	return block + 1;
}

/* The linker cannot redirect the allocations within a shared library, so these two fail as zstd then does. */
size_t __wrap_ZSTD_compress(void *to, size_t room, const void *from, size_t len, int level)
{
	if (fails(world.heap))
		return -(size_t)ZSTD_error_memory_allocation;
	return __real_ZSTD_compress(to, room, from, len, level);
}

size_t __wrap_ZSTD_decompress(void *to, size_t room, const void *from, size_t len)
{
	if (fails(world.heap))
		return -(size_t)ZSTD_error_memory_allocation;
	return __real_ZSTD_decompress(to, room, from, len);
}

void *__wrap_malloc(size_t size)
{
	return __wrap_realloc(NULL, size);
}

void *__wrap_calloc(size_t count, size_t size)
{
	void *memory = __wrap_malloc(count * size);

	return memory ? memset(memory, 0, count * size) : NULL;
}

void __wrap_free(void *memory)
{
	if (!memory)
		return;
	list_remove((struct list *)memory - 1);
	__real_free((struct list *)memory - 1);
}

void heap_clear(struct heap *heap)
{
	while (!list_empty(&heap->blocks))
		__wrap_free(heap->blocks.next + 1);
}

struct relocations {
	ARRAY(struct relocation);
};

/* A word counts as a pointer if it points into a range, or just behind it. A number is very unlikely to do so. */
static uintptr_t word_relocate(const struct relocations *ranges, uintptr_t word)
{
	array_each(range, ranges)
		if (word - range->from <= range->size)
			return range->to + (word - range->from);
	return word;
}

void *heap_copy(struct heap *to, const struct heap *from, void *root, struct relocation outside)
{
	struct relocations ranges = {0};

	for (struct list *block = from->blocks.next; block != &from->blocks; block = block->next) {
		const size_t size = malloc_usable_size(block) - sizeof(*block);
		struct list *copy = __real_realloc(NULL, sizeof(*copy) + size);

		list_init(copy);
		list_add_before(&to->blocks, copy);
		memcpy(copy + 1, block + 1, size);
		array_add(&ranges,
			((struct relocation){(uintptr_t)(block + 1), (uintptr_t)(copy + 1), size}));
	}
	array_add(&ranges, outside);
	for (size_t i = 0; i + 1 < ranges.count; i++) {
		uintptr_t *words = (uintptr_t *)ranges.at[i].to;

		for (size_t at = 0; at < ranges.at[i].size / sizeof(*words); at++)
			words[at] = word_relocate(&ranges, words[at]);
	}
	root = (void *)word_relocate(&ranges, (uintptr_t)root);
	array_finish(&ranges);
	return root;
}
