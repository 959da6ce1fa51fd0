/* Provides arithmetic that several programs need. */
#ifndef CORE_NUMBER_H
#define CORE_NUMBER_H

#include <stdint.h>

/* Returns the smaller of two numbers. Unlike MIN(), it evaluates each only once, so an argument may read a clock. */
static inline int64_t least(int64_t a, int64_t b)
{
	return a < b ? a : b;
}

#endif
