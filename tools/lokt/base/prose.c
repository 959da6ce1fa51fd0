/* See prose.h. */
#include "prose.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "output.h"
#include "str.h"

#define INDENT 4

static char *unfinished;       /* the line that is held back; NULL: none */
static size_t indent = INDENT; /* of that line's continuation */

/* Prints the complete lines of `text`, and keeps the rest in `unfinished`. Takes ownership of `text`. */
static void lines_wrap(char *text, size_t width)
{
	char *line = text;

	for (char *end; (end = strchr(line, '\n')); line = end + 1) {
		*end = '\0';
		wrapped_print(stdout, line, width, 0, indent);
		indent = INDENT;
	}
	free(unfinished);
	unfinished = memmove(text, line, strlen(line) + 1);
}

__attribute__((format(printf, 1, 0))) static void prose_add(const char *format, va_list args)
{
	const size_t width = output_width();
	char *added, *text;

	if (width == 0) {
		vprintf(format, args);
		return;
	}
	if (vasprintf(&added, format, args) < 0 ||
		asprintf(&text, "%s%s", unfinished ? unfinished : "", added) < 0)
		text = NULL;
	lines_wrap(memory_require(text), width);
	free(added);
}

void prose(const char *format, ...)
{
	va_list args;

	va_start(args, format);
	prose_add(format, args);
	va_end(args);
}

void prose_item(const char *head, const char *format, ...)
{
	va_list args;

	prose("%s", head);
	indent = strlen(head);
	va_start(args, format);
	prose_add(format, args);
	va_end(args);
}
