/* See nest.h. */
#include "nest.h"

#include "fuzz.h"

#define DEPTH 16 /* deeper brackets are plain bytes */

static void length_insert(struct text *out, size_t start)
{
	char length[10];
	const size_t len = varint_write(length, out->len - start);

	CHECK(text_reserve(out, len));
	memmove(out->data + start + len, out->data + start, out->len - start);
	memcpy(out->data + start, length, len);
	out->len += len;
}

void nest_expand(const uint8_t *data, size_t size, struct text *out)
{
	size_t starts[DEPTH], depth = 0;

	CHECK(text_reserve(out, size + 1));
	for (size_t at = 0; at < size; at++) {
		const bool marked = data[at] == (uint8_t)NEST_OPEN[0] && at + 1 < size;

		if (marked && data[at + 1] == NEST_OPEN[1] && depth < DEPTH) {
			starts[depth++] = out->len;
			at++;
		} else if (marked && data[at + 1] == NEST_CLOSE[1] && depth > 0) {
			length_insert(out, starts[--depth]);
			at++;
		} else {
			text_add(out, (const char *)data + at, 1);
		}
	}
	while (depth > 0)
		length_insert(out, starts[--depth]);
}

struct pb nest_take(struct pb *rest)
{
	uint64_t len;
	char *copy;

	if (!varint_read(rest, &len) || len > rest->len)
		len = rest->len;
	CHECK((copy = malloc(len)));
	memcpy(copy, rest->data, len);
	*rest = (struct pb){rest->data + len, rest->len - len};
	return (struct pb){copy, len};
}
