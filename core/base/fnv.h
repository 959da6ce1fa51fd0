/* Computes the 64-bit FNV-1a hash, which is fast and needs no libcrypto, but does not resist an attacker.
 *
 * Its values are in the names of files, in labels and in the notes of lost holds, so they must be the same in each release. */
#ifndef CORE_FNV_H
#define CORE_FNV_H

#include <stddef.h>
#include <stdint.h>
#include <string.h>

#define FNV_START 0xcbf29ce484222325 /* the hash of no bytes */
#define FNV_PRIME 0x100000001b3

/* Returns `hash` with `size` more bytes added to it. */
static inline uint64_t fnv_add_bytes(uint64_t hash, const void *bytes, size_t size)
{
	for (size_t i = 0; i < size; i++)
		hash = (hash ^ ((const unsigned char *)bytes)[i]) * FNV_PRIME;
	return hash;
}

/* Returns `hash` with `text` added to it, without the terminator. */
static inline uint64_t fnv_add(uint64_t hash, const char *text)
{
	return fnv_add_bytes(hash, text, strlen(text));
}

#endif
