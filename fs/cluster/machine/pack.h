/* Encodes and decodes the fields of batches and checkpoints. Each structure needs only one function, which writes or
 * reads depending on the struct pack that it is given. */
#ifndef FS_PACK_H
#define FS_PACK_H

#include "core/base/array.h"

struct pack {
	struct text *out;     /* where to write; NULL: it reads */
	const char *at, *end; /* what is left to read */
	bool bad;             /* the input is invalid; all further values are 0 */
};

/* Bytes that lie elsewhere. */
struct bytes {
	const char *data;
	size_t len;
};

static inline struct pack pack_reader(struct bytes bytes)
{
	return (struct pack){
		.at = bytes.data, .end = bytes.len ? bytes.data + bytes.len : bytes.data};
}

/* Returns true while there is valid input left. */
static inline bool pack_has_more(const struct pack *pack)
{
	return !pack->bad && pack->at != pack->end;
}

/* Writes `value` and returns it, or reads a number that is at most `max`. */
uint64_t pack_number(struct pack *pack, uint64_t value, uint64_t max);

/* The same for a variable of any integer type. */
#define PACK_UP_TO(pack, variable, max)                                                            \
	((variable) = (__typeof__(variable))pack_number(pack, (uint64_t)(variable), max))
#define PACK(pack, variable) PACK_UP_TO(pack, variable, UINT64_MAX)

/* Writes or reads bytes with their length. Bytes that were read lie in the input. */
void pack_bytes(struct pack *pack, struct bytes *bytes);

/* Writes or reads a string that has `room` bytes with its NUL. */
void pack_string(struct pack *pack, char *string, size_t room);

#endif
