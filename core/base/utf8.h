/* Decodes UTF-8 as RFC 3629 defines it. */
#ifndef CORE_UTF8_H
#define CORE_UTF8_H

#include <stdbool.h>
#include <stdint.h>

#define UTF8_INVALID (-1)

/* Returns true if a byte can only be the second or a later one of a character. */
static inline bool utf8_continues(char byte)
{
	return (byte & 0xc0) == 0x80;
}

/* Returns the code point at `*text` and moves past it. Returns UTF8_INVALID for a stray byte, a truncated or overlong
 * form, a surrogate, or a value above U+10FFFF. It then skips the first byte and the continuation bytes that belong to it. */
int32_t utf8_next(const char **text);

/* Returns the number of characters in a string, or -1 if it is not valid UTF-8. */
long utf8_length(const char *text);

#endif
