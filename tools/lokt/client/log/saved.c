/* See saved.h. */
#include "saved.h"

#include <string.h>

#define BOM "\xef\xbb\xbf"

char *saved_trim(char *line, size_t *len)
{
	char *end = line + *len;

	if (strncmp(line, BOM, strlen(BOM)) == 0)
		line += strlen(BOM);
	if (end > line && end[-1] == '\r')
		end--;
	*end = '\0';
	*len = (size_t)(end - line);
	return line;
}

bool saved_is_cut(const char *line, size_t len)
{
	return *line == '{' && strlen(line) == len && line[len - 1] != '}';
}
