/* See word.h. */
#include "word.h"

#include <stdio.h>
#include <string.h>

/* The bounds of the second byte leave out overlong forms, surrogates and what is above U+10FFFF (RFC 3629). */
size_t letter_len(const unsigned char *c)
{
	static const struct {
		unsigned char first, last, low, high;
	} forms[] = {{0xc2, 0xc2, 0xa0, 0xbf}, {0xc3, 0xdf, 0x80, 0xbf}, {0xe0, 0xe0, 0xa0, 0xbf},
		{0xe1, 0xe1, 0x80, 0xbf}, {0xe2, 0xe2, 0x82, 0xbf}, {0xe3, 0xec, 0x80, 0xbf},
		{0xed, 0xed, 0x80, 0x9f}, {0xee, 0xef, 0x80, 0xbf}, {0xf0, 0xf0, 0x90, 0xbf},
		{0xf1, 0xf3, 0x80, 0xbf}, {0xf4, 0xf4, 0x80, 0x8f}};
	const size_t len = *c < 0xe0 ? 2 : *c < 0xf0 ? 3 : 4;
	size_t form = 0;

	while (form < sizeof(forms) / sizeof(*forms) && *c > forms[form].last)
		form++;
	if (form == sizeof(forms) / sizeof(*forms) || *c < forms[form].first ||
		c[1] < forms[form].low || c[1] > forms[form].high)
		return 0;
	for (size_t i = 2; i < len; i++)
		if ((c[i] & 0xc0) != 0x80)
			return 0;
	return len;
}

bool word_is_printable(const char *text)
{
	size_t len;

	while ((len = *text >= ' ' && *text < 0x7f ? 1 : letter_len((const void *)text)) > 0)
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

static unsigned least(unsigned a, unsigned b)
{
	return a < b ? a : b;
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
