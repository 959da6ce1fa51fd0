/* See pack.h. A number has seven bits in each byte, the lowest first. The eighth bit says that more follow. */
#include "pack.h"

static void number_write(struct text *out, uint64_t value)
{
	char bytes[10];
	size_t len = 0;

	for (; value > 0x7f; value >>= 7)
		bytes[len++] = (char)(value | 0x80);
	bytes[len++] = (char)value;
	text_add(out, bytes, len);
}

uint64_t pack_number(struct pack *pack, uint64_t value, uint64_t max)
{
	if (pack->out) {
		number_write(pack->out, value);
		return value;
	}
	value = 0;
	for (unsigned shift = 0; shift < 64 && pack_has_more(pack); shift += 7) {
		const unsigned char byte = (unsigned char)*pack->at++;

		value |= (uint64_t)(byte & 0x7f) << shift;
		if (value > max)
			break;
		if (byte < 0x80)
			return value;
	}
	pack->bad = true;
	return 0;
}

void pack_bytes(struct pack *pack, struct bytes *bytes)
{
	PACK_UP_TO(pack, bytes->len, SIZE_MAX);
	if (pack->out) {
		if (bytes->len)
			text_add(pack->out, bytes->data, bytes->len);
	} else if (pack->bad || bytes->len > (size_t)(pack->end - pack->at)) {
		pack->bad = true;
		*bytes = (struct bytes){"", 0};
	} else {
		bytes->data = pack->at;
		pack->at += bytes->len;
	}
}

void pack_string(struct pack *pack, char *string, size_t room)
{
	struct bytes bytes = {string, pack->out ? strlen(string) : 0};

	pack_bytes(pack, &bytes);
	if (pack->out)
		return;
	pack->bad |= bytes.len >= room;
	*(char *)mempcpy(string, bytes.data, pack->bad ? 0 : bytes.len) = '\0';
}
