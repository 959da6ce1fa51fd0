/* Encodes and decodes numbers, bytes and strings. Numbers are stored as the varints of Protocol Buffers. See pack.h. */
#include "pack.h"

#include "core/base/protobuf.h"

uint64_t pack_number(struct pack *pack, uint64_t value, uint64_t max)
{
	struct pb rest = {pack->at, (size_t)(pack->end - pack->at)};
	char bytes[10] = "";

	if (pack->out) {
		text_add(pack->out, bytes, varint_write(bytes, value));
		return value;
	}
	if (!pack->bad && varint_read(&rest, &value) && value <= max) {
		pack->at = rest.data;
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
