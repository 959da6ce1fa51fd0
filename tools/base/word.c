/* See word.h. */
#include "word.h"

#include <string.h>

#define WORD_MAX 32

static unsigned least(unsigned a, unsigned b)
{
	return a < b ? a : b;
}

/* How many letters have to be inserted, removed, replaced or swapped with the next to make `b` of `a`: the optimal
 * string alignment distance. */
static unsigned edits(const char *a, const char *b)
{
	unsigned cost[WORD_MAX + 1][WORD_MAX + 1];
	const size_t rows = strlen(a), columns = strlen(b);

	for (unsigned i = 0; i <= rows; i++)
		for (unsigned j = 0; j <= columns; j++) {
			if (i == 0 || j == 0) {
				cost[i][j] = i + j;
				continue;
			}
			cost[i][j] = least(least(cost[i - 1][j], cost[i][j - 1]) + 1,
				cost[i - 1][j - 1] + (a[i - 1] != b[j - 1]));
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
	const unsigned found = edits(typed, word);

	if (found > longer / 3 || found >= *distance)
		return false;
	*distance = found;
	return true;
}
