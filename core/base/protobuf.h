/* Encodes and decodes the wire format of Protocol Buffers. */
#ifndef CORE_PROTOBUF_H
#define CORE_PROTOBUF_H

#include "text.h"

/* Points to the bytes of a received message or of one field. The struct does not own the bytes. */
struct pb {
	const char *data;
	size_t len;
};

struct pb_field {
	uint64_t tag;    /* the field's number */
	uint64_t number; /* the field's value, if it is a varint */
	struct pb bytes; /* the field's value, unless it is a varint */
};

/* Encodes `number` as a varint: seven bits per byte, the lowest first. Returns the number of bytes, at most 10. */
size_t varint_write(char *to, uint64_t number);

/* Decodes a varint from the start of `from`, and advances `from` past it. Returns false if the varint is truncated or
 * too long. */
bool varint_read(struct pb *from, uint64_t *number);

/* Each of these appends a field with the number `tag` to the message `out`. pb_put_string() appends nothing if `string`
 * is NULL. */
void pb_put_number(struct text *out, unsigned tag, uint64_t number);
void pb_put_bytes(struct text *out, unsigned tag, const char *data, size_t len);
void pb_put_string(struct text *out, unsigned tag, const char *string);

/* Turns the bytes of `out` from offset `start` on into a nested message, in a field with the number `tag`. */
void pb_wrap(struct text *out, unsigned tag, size_t start);

/* Decodes the first field of `message`, and advances `message` past it. Returns false, without advancing, if the
 * message is empty or the field is malformed. */
bool pb_next(struct pb *message, struct pb_field *field);

/* Returns true if `message` consists of whole fields. */
bool pb_is_valid(struct pb message);

/* Returns the first field of `message` with the number `tag`. If there is none, returns a field with the value 0 and no
 * bytes. */
struct pb_field pb_get(struct pb message, unsigned tag);

/* Copies `bytes` into the buffer `string` of `room` bytes, truncates them if necessary, and adds a NUL. */
void pb_copy(char *string, size_t room, struct pb bytes);

#endif
