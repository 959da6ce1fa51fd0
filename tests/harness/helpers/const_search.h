/*
 * From glibc 2.43 on, a search in a const array returns a const pointer, as C23 demands. lint.sh
 * includes this header first, so that an older glibc also reports code that drops the const.
 */
#pragma once

#include <stdlib.h>
#include <string.h>
#include <wchar.h>

/* The result of the call: a pointer to this type, which is const if the array's elements are. */
#define SEARCHED(array, type, call)                                                                \
	_Generic(1 ? (array) : (void *)"", const void * : (const type *)(call), default : (call))

#ifndef strchr
#define bsearch(key, array, ...) SEARCHED(array, void, bsearch(key, array, __VA_ARGS__))
#define memchr(array, ...) SEARCHED(array, void, memchr(array, __VA_ARGS__))
#define strchr(array, ...) SEARCHED(array, char, strchr(array, __VA_ARGS__))
#define strpbrk(array, ...) SEARCHED(array, char, strpbrk(array, __VA_ARGS__))
#define strrchr(array, ...) SEARCHED(array, char, strrchr(array, __VA_ARGS__))
#define strstr(array, ...) SEARCHED(array, char, strstr(array, __VA_ARGS__))
#define wcschr(array, ...) SEARCHED(array, wchar_t, wcschr(array, __VA_ARGS__))
#define wcspbrk(array, ...) SEARCHED(array, wchar_t, wcspbrk(array, __VA_ARGS__))
#define wcsrchr(array, ...) SEARCHED(array, wchar_t, wcsrchr(array, __VA_ARGS__))
#define wcsstr(array, ...) SEARCHED(array, wchar_t, wcsstr(array, __VA_ARGS__))
#define wmemchr(array, ...) SEARCHED(array, wchar_t, wmemchr(array, __VA_ARGS__))
#endif
