/* Implements the simulator's allocator, to which the linker redirects all allocations. The allocator can fail on demand,
 * and it frees a server's memory when that server ends. See world.h. */
#include <stdlib.h>

#include "world.h"

void *__real_realloc(void *memory, size_t size);
void __real_free(void *memory);
void *__wrap_realloc(void *memory, size_t size);
void *__wrap_malloc(size_t size);
void *__wrap_calloc(size_t count, size_t size);
void __wrap_free(void *memory);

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
