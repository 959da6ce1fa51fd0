/* See spelling.h. */
#include "spelling.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "core/base/path.h"

bool spelling_is_path(const char *text)
{
	const size_t len = strncmp(text, "run", 3) == 0 ? 3
		: strncmp(text, "files", 5) == 0        ? 5
							: 0;

	if (len == 0)
		return false;
	return strchr(text, '/') ? text[len] == '/' : strncasecmp(text + len, "%2F", 3) == 0;
}

void spelling_make(char *out, const char *path)
{
	const bool printable = word_is_printable(path);

	for (; *path; path++)
		if (printable || strchr(WORD_PLAIN, *path))
			*out++ = *path;
		else
			out += sprintf(out, "%%%02X", (unsigned char)*path);
	*out = '\0';
}

bool spelling_read(char path[PATH_MAX], const char *text)
{
	const bool encoded = !strchr(text, '/');
	size_t len = 0;

	for (; *text && len < PATH_MAX - 1; len++) {
		path[len] = *text++;
		if (!encoded || path[len] != '%' || !isxdigit((unsigned char)text[0]) ||
			!isxdigit((unsigned char)text[1]))
			continue;
		path[len] = (char)strtol((char[]){text[0], text[1], '\0'}, NULL, 16);
		text += 2;
	}
	path[len] = '\0';
	return !*text && strlen(path) == len;
}

bool spelling_of_lock(char name[SPELLING_ROOM], const char *path)
{
	char bytes[NAME_MAX_LEN + 1];

	if (!path_name(path, bytes))
		return false;
	spelling_make(name, bytes);
	return true;
}

void spelling_entry(char file[NAME_MAX_LEN + 1], const char *name)
{
	char bytes[PATH_MAX];

	if (strpbrk(name, "/%") && spelling_read(bytes, name))
		path_escape(bytes, file);
	else
		snprintf(file, NAME_MAX_LEN + 1, "%s", name);
}
