/* Encodes and decodes the wire format of Protocol Buffers. */
#ifndef CORE_PROTOBUF_H
#define CORE_PROTOBUF_H

#include "text.h"

/* A received message, or the bytes of a field. It does not own them. */
struct pb {
	const char *data;
	size_t len;
};

struct pb_field {
	uint64_t tag;    /* the field's number */
	uint64_t number; /* its value, if it is a varint */
	struct pb bytes; /* its value otherwise */
};

/* Writes a number in at most 10 bytes: seven bits in each, the lowest first. Returns how many it took. */
size_t varint_write(char *to, uint64_t number);

/* Takes such a number off `from`. Returns false if it is cut short or too long. */
bool varint_read(struct pb *from, uint64_t *number);

/* Append a field. A NULL string is left out. */
void pb_put_number(struct text *out, unsigned tag, uint64_t number);
void pb_put_bytes(struct text *out, unsigned tag, const char *data, size_t len);
void pb_put_string(struct text *out, unsigned tag, const char *string);

/* Turns everything from offset `start` on into a nested message. */
void pb_wrap(struct text *out, unsigned tag, size_t start);

/* Takes the first field off `message`. Returns false at its end, or at a malformed field, which stays. */
bool pb_next(struct pb *message, struct pb_field *field);

/* Returns true if `message` consists of whole fields. */
bool pb_is_valid(struct pb message);

/* Returns the first field with this tag. A missing field is 0 and empty. */
struct pb_field pb_get(struct pb message, unsigned tag);

/* Copies as much as fits into a terminated string. */
void pb_copy(char *string, size_t room, struct pb bytes);

#endif
