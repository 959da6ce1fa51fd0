/* Encodes and decodes the fields of batches and checkpoints. Each structure needs only one function, which writes or
 * reads depending on the struct pack that it is given. */
#ifndef FS_PACK_H
#define FS_PACK_H

#include "core/base/array.h"

struct pack {
	struct text *out;     /* the buffer to encode into; NULL when decoding */
	const char *at, *end; /* start and end of the input that is not decoded yet */
	bool bad;             /* true after invalid input; all further values decode as 0 */
};

/* Points to `len` bytes that this struct does not own. */
struct bytes {
	const char *data;
	size_t len;
};

static inline struct pack pack_reader(struct bytes bytes)
{
	return (struct pack){
		.at = bytes.data, .end = bytes.len ? bytes.data + bytes.len : bytes.data};
}

/* Returns true if input is left to decode, and none has been invalid so far. */
static inline bool pack_has_more(const struct pack *pack)
{
	return !pack->bad && pack->at != pack->end;
}

/* Encodes or decodes a number, and returns it. When encoding, the number is `value`. When decoding, a number above
 * `max` makes the input invalid. */
uint64_t pack_number(struct pack *pack, uint64_t value, uint64_t max);

/* Encodes `variable`, which may have any integer type, or decodes a number into it. See pack_number(). */
#define PACK_UP_TO(pack, variable, max)                                                            \
	((variable) = (__typeof__(variable))pack_number(pack, (uint64_t)(variable), max))
#define PACK(pack, variable) PACK_UP_TO(pack, variable, UINT64_MAX)

/* Encodes or decodes `bytes`, preceded by their length. After decoding, `bytes` points into the input. */
void pack_bytes(struct pack *pack, struct bytes *bytes);

/* Encodes or decodes a string. `room` is the size of its buffer, and a string that does not fit makes the input
 * invalid. */
void pack_string(struct pack *pack, char *string, size_t room);

#endif
