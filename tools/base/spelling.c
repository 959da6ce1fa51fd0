/* See spelling.h. */
#include "spelling.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "core/base/path.h"
#include "output.h"

#define PLAIN "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789._-"

bool spelling_is_path(const char *text)
{
	const size_t len = strncmp(text, "run", 3) == 0 ? 3
		: strncmp(text, "files", 5) == 0        ? 5
							: 0;

	if (len == 0)
		return false;
	return strchr(text, '/') ? text[len] == '/' : strncasecmp(text + len, "%2F", 3) == 0;
}

/* U+2000 to U+207F include invisible characters and changes of direction. */
static bool is_printable(const char *path)
{
	return text_is_clean(path) && !strstr(path, "\xe2\x80") && !strstr(path, "\xe2\x81");
}

void spelling_make(char *out, const char *path)
{
	const bool printable = is_printable(path);

	for (; *path; path++)
		if (printable || strchr(PLAIN, *path))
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

void spelling_quote(char word[SPELLING_WORD], const char *path)
{
	const bool printable = is_printable(path);

	if (strspn(path, PLAIN "/+:@%,=") == strlen(path)) {
		strcpy(word, path);
		return;
	}
	word = stpcpy(word, printable ? "'" : "$'");
	for (; *path; path++)
		if (printable && *path == '\'')
			word = stpcpy(word, "'\\''");
		else if (printable || strchr(PLAIN "/ ", *path))
			*word++ = *path;
		else
			word += sprintf(word, "\\%03o", (unsigned char)*path);
	strcpy(word, "'");
}
