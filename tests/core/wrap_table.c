/* How messages are laid out on a narrow terminal. */
#include <stdlib.h>
#include <string.h>

#include "harness/check.h"
#include "core/base/text.h"
#include "core/base/wrap.h"

#define BUSY "lokt: /mnt/lokt is still mounted, because processes are using its locks"
#define HELD "lokt: build is held by ada"

static const struct wrap_row {
	size_t columns, used, indent;
	const char *marked, *lines;
} rows[] = {
	/* No size, or enough room */
	{0, 0, 0, BUSY "; try:\tlokt a;\vor:\tlokt b", BUSY "; try: lokt a; or: lokt b\n"},
	{39, 0, 0, HELD "; see:\tlokt x", HELD "; see: lokt x\n"},
	{38, 0, 0, HELD "; see:\tlokt x", HELD "; see:\n    lokt x\n"},
	{80, 0, 0, "", "\n"},

	/* Each line takes as many words as fit. */
	{40, 0, 0, BUSY,
		"lokt: /mnt/lokt is still mounted,\nbecause processes are using its locks\n"},
	{40, 0, 0, HELD "; create the directory first", HELD "; create the\ndirectory first\n"},
	{20, 0, 0, "lokt: no /a/very/long/path/to/a/file here",
		"lokt: no\n/a/very/long/path/to/a/file\nhere\n"},
	{14, 0, 0, "lokt: äöü äöü äöü", "lokt: äöü äöü\näöü\n"},
	{14, 0, 0, "lokt: 日本 日本", "lokt: 日本\n日本\n"},
	{30, 6, 6, "it is not set — add it there or mount as root",
		"it is not set — add it\n      there or mount as root\n"},
	{24, 0, 10, "  held    by ada since   noon", "  held    by ada since\n          noon\n"},
	{3, 0, 4, "  long words ", "  long\n    words \n"},

	/* A marked command stands alone, and is never broken. */
	{30, 0, 0, "lokt: put -- first:\tlokt guard x -- echo 'a;  b' . Done.",
		"lokt: put -- first:\n    lokt guard x -- echo 'a;  b' . Done.\n"},
	{40, 0, 0, HELD "; use:\tsudo lokt mount;\vor else:\tloktfs /m",
		HELD "; use:\n    sudo lokt mount;\nor else:\n    loktfs /m\n"},
	{30, 6, 6, "it is frozen; lift it:\tlokt unfreeze 'prod-*'",
		"it is frozen; lift it:\n          lokt unfreeze 'prod-*'\n"},

	/* Without a mark, a command is text. */
	{60, 0, 0, "lokt: db is frozen (see runbook (step 2): sudo systemctl stop db)",
		"lokt: db is frozen (see runbook (step 2): sudo systemctl\nstop db)\n"},
};

static void table(void)
{
	for (const struct wrap_row *row = rows; row < rows + sizeof(rows) / sizeof(*rows); row++) {
		struct text out = {0};

		message_wrap(&out, row->marked, row->columns, row->used, row->indent);
		text_add(&out, "", 1);
		CHECK_STRING(out.data, row->lines);
		text_finish(&out);
	}
}

static size_t letters_count(const char *text, size_t len)
{
	size_t count = 0;

	for (size_t i = 0; i < len; i++)
		count += !strchr(" \n" MARKS, text[i]);
	return count;
}

/* Each message is cut at each place, which leaves marks without a command, and parts of letters. */
static void cuts(void)
{
	for (const struct wrap_row *row = rows; row < rows + sizeof(rows) / sizeof(*rows); row++)
		for (size_t len = 0; len <= strlen(row->marked); len++)
			for (size_t columns = 1; columns <= 64; columns *= 4) {
				char *message = strndup(row->marked, len);
				struct text out = {0};

				message_wrap(&out, message, columns, 0, 0);
				CHECK(letters_count(out.data, out.len) ==
					letters_count(message, len));
				text_finish(&out);
				free(message);
			}
}

__attribute__((format(printf, 2, 3))) static void format_check(
	const char *expected, const char *format, ...)
{
	va_list args;

	va_start(args, format);
	char *marked = marked_format(format, args);

	va_end(args);
	CHECK_STRING(marked, expected);
	free(marked);
}

static void arguments(void)
{
	format_check("a:?sudo b?c; see:\tlokt why d?e;\vor f", "%s; see:\tlokt why %s;\vor %c",
		"a:\tsudo b\vc", "d\te", 'f');
}

int main(void)
{
	static const struct check_case cases[] = {
		{"messages are wrapped, and commands stand alone", table},
		{"no letter is lost, however a message ends", cuts},
		{"an argument cannot be a mark", arguments},
	};

	return CHECK_RUN(cases);
}
