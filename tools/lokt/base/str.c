/* See str.h. */
#include "str.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "core/base/wrap.h"
#include "output.h"

struct string {
	struct string *older;
	char *text;
	char *marked;               /* NULL, unless it is from offer() */
	struct string *older_offer; /* the next one that has `marked` */
};

static struct string *newest;
static thread_local struct string *newest_offer;

void *memory_require(void *memory)
{
	if (memory)
		return memory;
	say("out of memory");
	exit(CODE_ERROR);
}

const char *str(const char *format, ...)
{
	struct string *string = memory_require(calloc(1, sizeof(*string)));
	va_list args;

	va_start(args, format);
	const int len = vasprintf(&string->text, format, args);

	va_end(args);
	memory_require(len < 0 ? NULL : string->text);
	string->older = newest;
	newest = string;
	return string->text;
}

const char *offer_keep(char *marked)
{
	str("%s", marked);
	newest->marked = marked;
	newest->older_offer = newest_offer;
	newest_offer = newest;
	return marks_replace(newest->text, ' ');
}

const char *offer(const char *format, ...)
{
	va_list args;

	va_start(args, format);
	char *marked = marked_format(format, args);

	va_end(args);
	return offer_keep(memory_require(marked));
}

/* Restores the marks of `offered` at its last place in `text`, since advice comes last. A command at its end takes along one
 * punctuation mark. If more follows without a blank, a user's text has repeated the offer, and that stays text. */
static void offer_mark(char *text, const struct string *offered)
{
	const char *command = strrchr(offered->marked, MARK_COMMAND);
	const bool ends_in_command = command && !strchr(command, MARK_TEXT);
	const size_t len = strlen(offered->marked);
	char *last = text;

	for (char *at = text; *at && (at = strstr(at, offered->text)); at++)
		last = at;
	char *end = last + len + (last[len] && strchr(";,.)", last[len]));

	if (ends_in_command && !strchr(" " MARKS, *end))
		return;
	memcpy(last, offered->marked, len);
	if (ends_in_command && *end == ' ')
		*end = MARK_TEXT;
}

/* Returns the longest offer in `text` that has fewer than `limit` bytes, or NULL. */
static const struct string *offer_find(const char *text, size_t limit)
{
	const struct string *longest = NULL;

	for (const struct string *offered = newest_offer; offered; offered = offered->older_offer) {
		const size_t len = strlen(offered->text);

		if (len < limit && (!longest || len > strlen(longest->text)) &&
			strstr(text, offered->text))
			longest = offered;
	}
	return longest;
}

/* The longest comes first, because one offer may be the beginning of another. */
void offers_mark(char *text)
{
	size_t limit = SIZE_MAX;

	for (const struct string *found; (found = offer_find(text, limit));) {
		offer_mark(text, found);
		limit = strlen(found->text);
	}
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
		if (string->marked)
			newest_offer = string->older_offer;
		free(string->marked);
		free(string->text);
		free(string);
	}
}
