/* See utf8.h. */
#include "utf8.h"

#include <string.h>

int32_t utf8_next(const char **text)
{
	static const int32_t least[] = {0, 0x80, 0x800, 0x10000};
	int32_t code = (unsigned char)*(*text)++;
	const int more = (code >= 0xc0) + (code >= 0xe0) + (code >= 0xf0);

	if (more == 0 || code > 0xf4)
		return code < 0x80 ? code : UTF8_INVALID;
	code &= 0x3f >> more;
	for (int i = 0; i < more; i++) {
		if (!utf8_continues(**text))
			return UTF8_INVALID;
		code = code << 6 | (*(*text)++ & 0x3f);
	}
	if (code < least[more] || code > 0x10ffff || (code >= 0xd800 && code <= 0xdfff))
		return UTF8_INVALID;
	return code;
}

/* Returns true if the eight bytes at `text` are ASCII. */
static bool word_is_ascii(const char *text)
{
	uint64_t word;

	memcpy(&word, text, sizeof(word));
	return !(word & 0x8080808080808080);
}

long utf8_length(const char *text)
{
	const char *end = text + strlen(text);
	long len = 0;

	while (text < end) {
		if (end - text >= 8 && word_is_ascii(text)) {
			text += 8;
			len += 8;
		} else if (utf8_next(&text) != UTF8_INVALID) {
			len++;
		} else {
			return -1;
		}
	}
	return len;
}
