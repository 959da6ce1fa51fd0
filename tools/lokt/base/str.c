/* See str.h. */
#include "str.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include "output.h"

struct string {
	struct string *older;
	char *text;
};

static struct string *newest;

void *memory_require(void *memory)
{
	if (memory)
		return memory;
	say("out of memory");
	exit(CODE_ERROR);
}

const char *str(const char *format, ...)
{
	struct string *string = memory_require(malloc(sizeof(*string)));
	va_list args;

	va_start(args, format);
	const int len = vasprintf(&string->text, format, args);

	va_end(args);
	memory_require(len < 0 ? NULL : string->text);
	string->older = newest;
	newest = string;
	return string->text;
}

const char *str_opt(const char *before, const char *text)
{
	return str_if(*text, "%s%s", before, text);
}

const char *str_join_all(const char *glue, const char *const texts[])
{
	const char *all = "";

	for (; *texts; texts++)
		if (**texts)
			all = str("%s%s%s", all, *all ? glue : "", *texts);
	return all;
}

const char *str_plural(int64_t count)
{
	return count == 1 ? "" : "s";
}

const void *str_mark(void)
{
	return newest;
}

void str_release(const void *mark)
{
	while (newest != mark) {
		struct string *string = newest;

		newest = string->older;
		free(string->text);
		free(string);
	}
}
