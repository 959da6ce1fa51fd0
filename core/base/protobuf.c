/* See protobuf.h. */
#include "protobuf.h"

#define HEAD_BYTES 20 /* two varints */

enum wire_type { VARINT = 0, FIXED64 = 1, SIZED = 2, FIXED32 = 5 };

size_t varint_write(char *to, uint64_t number)
{
	size_t len = 0;

	for (; number >= 0x80; number >>= 7)
		to[len++] = (char)(number | 0x80);
	to[len] = (char)number;
	return len + 1;
}

static size_t head_write(char *to, unsigned tag, enum wire_type type, uint64_t number)
{
	const size_t len = varint_write(to, tag << 3 | type);

	return len + varint_write(to + len, number);
}

void pb_put_number(struct text *out, unsigned tag, uint64_t number)
{
	char head[HEAD_BYTES] = "";

	text_add(out, head, head_write(head, tag, VARINT, number));
}

void pb_put_bytes(struct text *out, unsigned tag, const char *data, size_t len)
{
	char head[HEAD_BYTES] = "";

	text_add(out, head, head_write(head, tag, SIZED, len));
	if (len)
		text_add(out, data, len);
}

void pb_put_string(struct text *out, unsigned tag, const char *string)
{
	if (string)
		pb_put_bytes(out, tag, string, strlen(string));
}

void pb_wrap(struct text *out, unsigned tag, size_t start)
{
	char head[HEAD_BYTES] = "";
	const size_t len = head_write(head, tag, SIZED, out->len - start);

	if (!text_reserve(out, len))
		return;
	memmove(out->data + start + len, out->data + start, out->len - start);
	memcpy(out->data + start, head, len);
	out->len += len;
}

bool varint_read(struct pb *from, uint64_t *number)
{
	*number = 0;
	for (unsigned shift = 0; shift < 64 && from->len; shift += 7) {
		const uint64_t byte = (unsigned char)*from->data++;

		from->len--;
		*number |= (byte & 0x7f) << shift;
		if (byte < 0x80)
			return true;
	}
	return false;
}

bool pb_next(struct pb *message, struct pb_field *field)
{
	struct pb rest = *message;
	uint64_t key, number = 0, len = 0;
	bool valid = varint_read(&rest, &key);

	switch (key & 7) {
	case VARINT: valid &= varint_read(&rest, &number); break;
	case SIZED: valid &= varint_read(&rest, &len); break;
	case FIXED64: len = 8; break;
	case FIXED32: len = 4; break;
	default: return false;
	}
	if (!valid || len > rest.len)
		return false;
	*field = (struct pb_field){key >> 3, number, {rest.data, len}};
	*message = (struct pb){rest.data + len, rest.len - len};
	return true;
}

bool pb_is_valid(struct pb message)
{
	struct pb_field field;

	while (pb_next(&message, &field))
		continue;
	return message.len == 0;
}

struct pb_field pb_get(struct pb message, unsigned tag)
{
	struct pb_field field;

	while (pb_next(&message, &field))
		if (field.tag == tag)
			return field;
	return (struct pb_field){.bytes = {"", 0}};
}

void pb_copy(char *string, size_t room, struct pb bytes)
{
	const size_t len = bytes.len < room ? bytes.len : room - 1;

	memcpy(string, bytes.data, len);
	string[len] = '\0';
}
