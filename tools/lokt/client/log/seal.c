/* See seal.h. */
#include "seal.h"

#include <stdio.h>
#include <string.h>

#define PREV ",\"prev\":\""
#define H ",\"h\":\""
#define TAIL (strlen(H "\"}") + CHAIN_HEX)

/* Writes `body`, followed by the members "prev" and "h", into `text`, which must be empty. Returns false if memory runs
 * out. */
static bool line_seal(struct text *text, const char *body, size_t len, const char *prev)
{
	struct chain chain = {0};

	snprintf(chain.head.h, sizeof(chain.head.h), "%s", prev);
	text_add(text, body, len);
	chain_seal(&chain, text, 0);
	return !text->failed;
}

size_t seal_add(char *line, size_t room, const char *prev)
{
	struct text text = {0};
	size_t len = 0;

	if (line_seal(&text, line, strlen(line), prev) && text.len <= room) {
		len = text.len;
		memcpy(line, text.data, len);
	}
	text_finish(&text);
	return len;
}

/* A line is intact if sealing it again gives the same bytes. */
bool seal_check(const char *line, size_t len, char prev[SEAL_ROOM], char h[SEAL_ROOM])
{
	const char *at = strstr(line, PREV);
	struct text text = {0};
	bool intact;

	*prev = *h = '\0';
	if (len < TAIL || sscanf(line + len - TAIL, H "%64[^\"]", h) != 1 || !at ||
		sscanf(at, PREV "%64[^\"]", prev) != 1)
		return false;
	intact = line_seal(&text, line, (size_t)(at - line), prev) && text.len == len + 1 &&
		memcmp(text.data, line, len) == 0;
	text_finish(&text);
	return intact;
}
