/* Makes random numbers that differ between two copies of a virtual machine. The engine does not use this.
 *
 * A memory snapshot includes the state of the kernel's random generator, so two machines that start from it can get the
 * same random bytes. Their timing still differs by some nanoseconds. */
#ifndef CORE_STIR_H
#define CORE_STIR_H

#include <stdint.h>

/* Returns `random` mixed with `clock_ns`, a reading of any clock. On x86 it also mixes in the CPU's cycle counter, because
 * the kernel may be using a coarser clock there. Each bit of the result depends on all bits of the input. */
static inline uint64_t random_stir(uint64_t random, uint64_t clock_ns)
{
	const uint64_t odd = 0x9e3779b97f4a7c15;
	uint64_t bits = random ^ clock_ns * odd;

#if defined(__x86_64__) || defined(__i386__)
	bits += __builtin_ia32_rdtsc();
#endif
	for (int round = 0; round < 3; round++)
		bits = (bits ^ bits >> 32) * odd;
	return bits ^ bits >> 32;
}

#endif
