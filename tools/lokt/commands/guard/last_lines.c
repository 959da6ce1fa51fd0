/* See last_lines.h. */
#include "last_lines.h"

#include <string.h>

#include "base/output.h"
#include "core/base/spec.h"

/* If the text at `*at` begins with `word`, advances `*at` past it and returns true. */
static bool word_take(const char **at, const char *end, const char *word)
{
	const size_t len = strlen(word);

	if ((size_t)(end - *at) < len || memcmp(*at, word, len) != 0)
		return false;
	*at += len;
	return true;
}

static bool says_state_of(const char *at, const char *end, const char *name)
{
	return word_take(&at, end, name) &&
		(word_take(&at, end, " is ") || word_take(&at, end, " was "));
}

/* Returns true if the text is a message with which another guard was refused these locks, such as "a is held by …" or
 * "a+b: a is held by …". See explain/refusal.c. */
static bool is_skip(const char *at, const char *end, const char *names)
{
	char name[NAME_MAX_LEN + 1];
	const char *rest = at;

	if (says_state_of(at, end, names))
		return true;
	if (word_take(&rest, end, names) && word_take(&rest, end, ": "))
		at = rest;
	while (names_next(&names, name))
		if (says_state_of(at, end, name))
			return true;
	return false;
}

/* Returns where the job's own output ends in a line. Another guard that was refused the lock may have written its
 * message to the same log, even in the middle of a line, such as after a progress bar. */
static const char *own_end(const char *at, const char *end, const char *names)
{
	static const char mark[] = "lokt: ";

	for (; (at = memmem(at, (size_t)(end - at), mark, strlen(mark))); at++)
		if (is_skip(at + strlen(mark), end, names))
			return at;
	return end;
}

/* Returns the last byte of the escape sequence that begins at `at`. */
static const char *escape_end(const char *at, const char *end)
{
	if (at + 1 == end)
		return at;
	const char kind = *++at;

	if (kind == ']') { /* a title or a link */
		while (at + 1 < end && *at != '\a' && !(*at == '\\' && at[-1] == '\033'))
			at++;
		return at;
	}
	if (kind == '[' && at + 1 < end)
		at++;
	while (at + 1 < end && *at >= ' ' && *at < (kind == '[' ? '@' : '0'))
		at++;
	return at;
}

/* Copies one line of output to `out`, without escape sequences and trailing blanks. Text after a carriage return
 * replaces the text before it. So does text after NUL bytes, which appear in a log that was truncated while open. */
static void line_make(char out[SAVED_STDERR_LINE], const char *at, const char *end)
{
	size_t len = 0;

	for (bool anew = false; at < end; at++) {
		if (*at == '\r' || *at == '\0') {
			anew = true;
		} else if (*at == '\033') {
			at = escape_end(at, end);
		} else {
			if (anew)
				len = 0;
			anew = false;
			if (len < SAVED_STDERR_LINE - 1)
				out[len++] = *at == '\t' ? ' ' : *at;
		}
	}
	while (len > 0 && out[len - 1] == ' ')
		len--;
	out[len] = '\0';
	text_clean(out);
}

void last_lines_pick(char out[SAVED_STDERR_TEXT], const char *data, size_t len, const char *names)
{
	char lines[SAVED_STDERR_LINES][SAVED_STDERR_LINE];
	size_t count = 0;

	while (len > 0 && count < SAVED_STDERR_LINES) {
		const char *newline = memrchr(data, '\n', len);
		const char *line = newline ? newline + 1 : data;

		line_make(lines[count], line, own_end(line, data + len, names));
		if (*lines[count])
			count++;
		len = newline ? (size_t)(newline - data) : 0;
	}
	*out = '\0';
	while (count > 0)
		text_append(out, SAVED_STDERR_TEXT, "%s\n", lines[--count]);
}
