/* See word.h. */
#include "word.h"

#include <stdio.h>
#include <string.h>

#include "number.h"
#include "utf8.h"

bool letter_is_safe(int32_t code)
{
	return code >= 0xa0 && !(code >= 0x2028 && code <= 0x202e) &&
		!(code >= 0x2066 && code <= 0x206f);
}

size_t letter_len(const unsigned char *c, bool narrow)
{
	const char *end = (const char *)c;
	const int32_t code = utf8_next(&end);

	if (!letter_is_safe(code) || (narrow && code >= 0x2000 && code <= 0x207f))
		return 0;
	return (size_t)(end - (const char *)c);
}

bool word_is_printable(const char *text)
{
	size_t len;

	while ((len = *text >= ' ' && *text < 0x7f ? 1 : letter_len((const void *)text, false)) > 0)
		text += len;
	return *text == '\0';
}

const char *word_quote(char word[WORD_QUOTED], const char *text)
{
	const bool printable = word_is_printable(text);
	const bool plain = !text[strspn(text, WORD_PLAIN "/+:@%,=")];
	char *to = stpcpy(word, plain ? "" : printable ? "'" : "$'");

	for (size_t i = 0; i < PATH_MAX && text[i]; i++)
		if (printable && text[i] == '\'')
			to = stpcpy(to, "'\\''");
		else if (printable || strchr(WORD_PLAIN "/ ", text[i]))
			*to++ = text[i];
		else
			to += snprintf(to, 5, "\\%03o", (unsigned char)text[i]);
	stpcpy(to, plain ? "" : "'");
	return word;
}

bool word_is_flag(const char *text, const char *name)
{
	const size_t len = strlen(name);

	return strncmp(text, "--", 2) == 0 && strncmp(text + 2, name, len) == 0 &&
		(text[2 + len] == '\0' || text[2 + len] == '=');
}

/* This is the optimal string alignment distance. */
unsigned word_distance(const char *a, size_t rows, const char *b)
{
	unsigned cost[WORD_MAX + 1][WORD_MAX + 1];
	const size_t columns = strlen(b);

	for (unsigned i = 0; i <= rows; i++)
		for (unsigned j = 0; j <= columns; j++) {
			if (i == 0 || j == 0) {
				cost[i][j] = i + j;
				continue;
			}
			cost[i][j] = least(least(cost[i - 1][j], cost[i][j - 1]) + 1,
				cost[i - 1][j - 1] + ((a[i - 1] | 0x20) != b[j - 1]));
			if (i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1])
				cost[i][j] = least(cost[i][j], cost[i - 2][j - 2] + 1);
		}
	return cost[rows][columns];
}

bool word_closer(const char *typed, const char *word, unsigned *distance)
{
	const size_t len = strlen(typed), other = strlen(word), longer = len > other ? len : other;

	if (longer > WORD_MAX)
		return false;
	const unsigned found = word_distance(typed, len, word);

	if (found > longer / 3 || found >= *distance)
		return false;
	*distance = found;
	return true;
}
