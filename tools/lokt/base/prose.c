/* See prose.h. */
#include "prose.h"

#include <locale.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "output.h"
#include "statusline.h"

/* The greatest width of a line's leading keyword, with the two or more blanks behind it. */
#define LABEL_MAX 14
#define INDENT 4

static char *unfinished; /* the line that is held back; NULL: none */

static size_t indent_find(const char *line)
{
	size_t indent = INDENT;

	for (size_t i = 2; i <= LABEL_MAX && line[i - 2] && line[i - 1]; i++)
		if (line[i - 2] == ' ' && line[i - 1] == ' ' && line[i] != ' ')
			indent = i;
	return indent;
}

/* Returns the length in bytes of the leading words that fit into `room` columns. The first word is always included. */
static size_t words_fit(const char *text, size_t room)
{
	const size_t blanks = strspn(text, " "), first = blanks + strcspn(text + blanks, " ");
	size_t len = text_prefix(text, room);

	while (len > first && text[len] && !(text[len] == ' ' && text[len - 1] != ' '))
		len--;
	return len > first ? len : first;
}

static void line_fold(const char *line, size_t width)
{
	const size_t hang = indent_find(line);
	size_t indent = 0;

	do {
		const size_t len = words_fit(line, width > indent ? width - indent : 0);

		printf("%*s%.*s\n", (int)indent, "", (int)len, line);
		line += len + strspn(line + len, " ");
		indent = hang;
	} while (*line);
}

/* Wraps and prints the complete lines of `text`, and keeps the rest in `unfinished`. Takes ownership of `text`. */
static void lines_fold(char *text, size_t width)
{
	char *line = text;

	setlocale(LC_CTYPE, "C.UTF-8"); /* the text is UTF-8 in any locale */
	for (char *end; (end = strchr(line, '\n')); line = end + 1) {
		*end = '\0';
		line_fold(line, width);
	}
	free(unfinished);
	unfinished = memmove(text, line, strlen(line) + 1);
}

/* Returns the line that was held back with the formatted text behind it, or NULL if there is no memory. */
__attribute__((format(printf, 1, 0))) static char *line_extend(const char *format, va_list args)
{
	char *added, *text;

	if (vasprintf(&added, format, args) < 0)
		return NULL;
	if (asprintf(&text, "%s%s", unfinished ? unfinished : "", added) < 0)
		text = NULL;
	free(added);
	return text;
}

void prose(const char *format, ...)
{
	const size_t width = output_width();
	va_list args;

	va_start(args, format);
	char *text = width > 0 ? line_extend(format, args) : NULL;

	va_end(args);
	if (text) {
		lines_fold(text, width);
		return;
	}
	fputs(unfinished ? unfinished : "", stdout);
	free(unfinished);
	unfinished = NULL;
	va_start(args, format);
	vprintf(format, args);
	va_end(args);
}
