/* See wrap.h. */
#include "wrap.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "text.h"
#include "utf8.h"

#define COMMAND_INDENT 4

char *marks_replace(char *text, char by)
{
	for (char *at = text; (at = strpbrk(at, MARKS)); at++)
		*at = by;
	return text;
}

/* Returns the formatted text, which the caller frees, or NULL. It leaves `args` as they are. */
__attribute__((format(printf, 1, 0))) static char *text_format(const char *format, va_list args)
{
	va_list first, second;

	va_copy(first, args);
	va_copy(second, args);
	const int len = vsnprintf(NULL, 0, format, first);
	char *text = len < 0 ? NULL : malloc((size_t)len + 1);

	if (text)
		vsnprintf(text, (size_t)len + 1, format, second);
	va_end(first);
	va_end(second);
	return text;
}

/* Formats twice, with and without the marks. A mark that is in both results has come from an argument. */
char *marked_format(const char *format, va_list args)
{
	char *plain = text_format(marks_replace(strdupa(format), ' '), args);
	char *marked = plain ? text_format(format, args) : NULL;

	for (const char *at = plain; marked && (at = strpbrk(at, MARKS)); at++)
		marked[at - plain] = '?';
	free(plain);
	return marked;
}

/* Without a locale the width of a letter is a guess. It errs towards too wide, which only makes a line shorter. */
static size_t width_of(const char *from, const char *to)
{
	size_t width = 0;

	while (from < to) {
		const int32_t code = utf8_next(&from);
		const bool is_punctuation = code >= 0x2000 && code < 0x2300;

		width += code >= 0x1100 && !is_punctuation ? 2 : 1;
	}
	return width;
}

void message_wrap(struct text *out, const char *marked, size_t columns, size_t used, size_t indent)
{
	const bool fits = !columns || used + width_of(marked, strchr(marked, '\0')) <= columns;

	for (const char *gap = marked, *end; *gap; gap = end) {
		const char *word = gap + strspn(gap, " " MARKS);
		const size_t blanks = (size_t)(word - gap);
		const bool is_command = memchr(gap, MARK_COMMAND, blanks) != NULL;
		const bool is_marked = strcspn(gap, MARKS) < blanks;

		end = word + strcspn(word, is_command ? MARKS : " " MARKS);
		if (!fits && *word && gap != marked &&
			(is_marked || used + width_of(gap, end) > columns)) {
			used = indent + (is_command ? COMMAND_INDENT : 0);
			text_printf(out, "\n%*s", (int)used, "");
		} else {
			used += blanks;
			for (size_t i = 0; i < blanks; i++)
				text_put(out, " ");
		}
		text_add(out, word, (size_t)(end - word));
		used += width_of(word, end);
	}
	text_put(out, "\n");
}
