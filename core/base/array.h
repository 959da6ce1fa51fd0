/* Provides a growable array with items of one type. A failed allocation sets the array's flag `failed`, which stays set. */
#ifndef CORE_ARRAY_H
#define CORE_ARRAY_H

#include <stdlib.h>

#include "text.h"

/* Declares an array of `type`. A zeroed array is empty. `at` points to the allocated items, `room` is their capacity in
 * bytes, and `failed` is true once an allocation has failed. The macros below evaluate their arguments more than once. */
#define ARRAY(type)                                                                                \
	struct {                                                                                   \
		type *at;                                                                          \
		size_t count, room;                                                                \
		bool failed;                                                                       \
	}

/* Loops over an array, with `item` pointing to each item in turn. The loop's body must not add items. */
#define array_each(item, array)                                                                    \
	for (__typeof__(*(array)->at) *item = (array)->at;                                         \
		item && item < (array)->at + (array)->count; item++)

/* Makes room for `more` items. Returns false if this allocation or an earlier one has failed. */
#define array_reserve(array, more)                                                                 \
	((array)->at = array_grow((array)->at, &(array)->room, &(array)->failed,                   \
		 (array)->count + (more), sizeof(*(array)->at)),                                   \
		!(array)->failed)

/* Appends `item` to an array. If there is no memory, sets the array's flag `failed` instead. */
#define array_add(array, item)                                                                     \
	((array)->count < (array)->room / sizeof(*(array)->at) || array_reserve(array, 1)          \
			? (void)((array)->at[(array)->count++] = (item))                           \
			: (void)0)

/* Removes the first `gone` items. */
#define array_shift(array, gone)                                                                   \
	((gone) ? (void)memmove((array)->at, (array)->at + (gone),                                 \
			  ((array)->count -= (gone)) * sizeof(*(array)->at))                       \
		: (void)0)

/* Frees the items, and leaves an empty array. */
#define array_finish(array) (free((array)->at), (void)memset(array, 0, sizeof(*(array))))

/* Implements array_reserve(): grows the allocation `at` to hold `count` items of `size` bytes. Returns its new
 * address. */
static inline void *array_grow(void *at, size_t *room, bool *failed, size_t count, size_t size)
{
	struct text bytes = {
		.data = at, .room = *room, .failed = *failed || count > SIZE_MAX / 2 / size};

	*failed = !text_reserve(&bytes, count * size);
	*room = bytes.room;
	return bytes.data;
}

#endif
