/* See scratch.h. */
#include "scratch.h"

#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

#include "model.h"

#define UNIT sizeof(max_align_t)

static max_align_t units[256];
static _Thread_local size_t left; /* how many of `units` this thread may still allocate */

static void *scratch_allocate(size_t size)
{
	if (size / UNIT >= left)
		return malloc(size);
	left -= size / UNIT + 1;
	return &units[left];
}

static void scratch_free(void *memory)
{
	if ((uintptr_t)memory - (uintptr_t)units >= sizeof(units))
		free(memory);
}

void scratch_init(void)
{
	cJSON_InitHooks(&(cJSON_Hooks){scratch_allocate, scratch_free});
}

void scratch_begin(void)
{
	left = sizeof(units) / UNIT;
}

void scratch_end(void)
{
	left = 0;
}
