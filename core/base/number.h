/* Has small functions on integers, which the daemon and the tools share. */
#ifndef CORE_NUMBER_H
#define CORE_NUMBER_H

#include <stdint.h>

/* Returns the smaller of two numbers. Unlike MIN(), it evaluates each only once, so an argument may read a clock. */
static inline int64_t least(int64_t a, int64_t b)
{
	return a < b ? a : b;
}

/* Returns which of `count` sorted values is the given percentile, counting from 1. Returns 0 if `count` is 0. */
static inline uint64_t percentile_rank(uint64_t count, unsigned percent)
{
	return (count * percent + 99) / 100;
}

#endif
