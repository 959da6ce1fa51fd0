/* How messages are laid out on a narrow terminal. */
#include <stdlib.h>
#include <string.h>

#include "harness/check.h"
#include "core/base/text.h"
#include "core/base/wrap.h"

#define BUSY "lokt: /mnt/lokt is still mounted, because processes are using its locks"
#define HELD "lokt: build is held by ada"

static const struct wrap_row {
	size_t columns, indent;
	const char *message, *lines;
} rows[] = {
	/* No size, or enough room */
	{0, 0, BUSY "; to unmount it anyway: lokt unmount --force /mnt/lokt",
		BUSY "; to unmount it anyway: lokt unmount --force /mnt/lokt\n"},
	{38, 0, HELD "; see: lokt x", HELD ".\nSee:\n    lokt x\n"},
	{39, 0, HELD "; see: lokt x", HELD "; see: lokt x\n"},
	{80, 0, "", "\n"},

	/* Sentences */
	{40, 0, BUSY, "lokt: /mnt/lokt is still mounted,\nbecause processes are using its locks\n"},
	{40, 0, HELD "; create the directory first", HELD ";\ncreate the directory first\n"},
	{40, 0, HELD " until noon (pid 4123, 41 s)", HELD " until noon\n(pid 4123, 41 s)\n"},
	{20, 0, "lokt: no /a/very/long/path/to/a/file here",
		"lokt: no\n/a/very/long/path/to/a/file\nhere\n"},
	{14, 0, "lokt: äöü äöü äöü", "lokt: äöü äöü\näöü\n"},
	{14, 0, "lokt: 日本 日本", "lokt: 日本\n日本\n"},
	{30, 6, "it is not set — add it there or mount as root",
		"it is not set — add it\n      there or mount as root\n"},

	/* Quoted words, options and commands within a sentence stay whole. */
	{40, 0, HELD " for \"release 1.4; or 5\"", HELD " for\n\"release 1.4; or 5\"\n"},
	{30, 0, "lokt: there is no 'it's a b c d e f'", "lokt: there is no\n'it's a b c d e f'\n"},
	{20, 0, "lokt: one's own and the users' locks", "lokt: one's own and\nthe users' locks\n"},
	{36, 0, HELD " with --slots 4", HELD " with\n--slots 4\n"},
	{40, 0, HELD ", as lokt status --hosts shows", HELD ", as\nlokt status --hosts shows\n"},
	{20, 0, "lokt: it lacks a 'closing quote", "lokt: it lacks a\n'closing quote\n"},

	/* An offered command stands alone. */
	{80, 0, BUSY "; to unmount it anyway: lokt unmount --force /mnt/lokt",
		BUSY ".\nTo unmount it anyway:\n    lokt unmount --force /mnt/lokt\n"},
	{30, 0, "lokt: put -- first: lokt guard x -- echo 'a; b' 'it'\\''s; so' . Done. a: lokt x '(y)'",
		"lokt: put -- first:\n"
		"    lokt guard x -- echo 'a; b' 'it'\\''s; so' . Done. a: lokt x '(y)'\n"},
	{40, 0, HELD "; use: sudo '/my bin/lokt' mount; or else: '/my bin/loktfs' -o a=b /m",
		HELD
		".\nUse:\n    sudo '/my bin/lokt' mount\nOr else:\n    '/my bin/loktfs' -o a=b /m\n"},
	{40, 0, HELD "; move it: lokt unmount a && rmdir a; lokt mount",
		HELD ".\nMove it:\n    lokt unmount a && rmdir a; lokt mount\n"},
	{40, 0, HELD "; try: crontab -l | lokt cron (see lokt cron --help)",
		HELD ".\nTry:\n    crontab -l | lokt cron\n(see lokt cron --help)\n"},
	{40, 0, HELD "; lokt why says so: lokt why build",
		HELD ";\nlokt why says so:\n    lokt why build\n"},
	{30, 6, "it is frozen; to lift that: lokt unfreeze 'prod-*'",
		"it is frozen.\n      To lift that:\n          lokt unfreeze 'prod-*'\n"},

	{40, 0, HELD "; flock locks it: flock -n a b",
		HELD ";\nflock locks it:\n    flock -n a b\n"},

	/* These only look like commands. */
	{40, 0, "lokt: permission denied: /mnt/lokt was mounted privately",
		"lokt: permission denied: /mnt/lokt was\nmounted privately\n"},
	{30, 0, "it needs this: /demo/mount — start one",
		"it needs this: /demo/mount —\nstart one\n"},
	{36, 0, "it needs --device /dev/fuse --cap-add SYS_ADMIN",
		"it needs --device /dev/fuse\n--cap-add SYS_ADMIN\n"},
	{20, 0, "lokt: ssh is held by ada", "lokt: ssh is held by\nada\n"},
	{30, 0, "lokt: it stays: fusermount3 cannot unmount",
		"lokt: it stays: fusermount3\ncannot unmount\n"},
	{30, 0, "lokt: db is frozen (todo: lokt upgrade) by ada",
		"lokt: db is frozen (todo:\nlokt upgrade) by ada\n"},
};

static void table(void)
{
	for (const struct wrap_row *row = rows; row < rows + sizeof(rows) / sizeof(*rows); row++) {
		struct text out = {0};

		message_wrap(&out, row->message, row->columns, row->indent);
		text_add(&out, "", 1);
		CHECK_STRING(out.data, row->lines);
		text_finish(&out);
	}
}

static size_t letters_count(const char *text, size_t len)
{
	size_t count = 0;

	for (size_t i = 0; i < len; i++)
		count += !strchr(" \n;.", text[i]);
	return count;
}

/* Each message is cut at each place, which leaves open quotes and commands without arguments. */
static void cuts(void)
{
	for (const struct wrap_row *row = rows; row < rows + sizeof(rows) / sizeof(*rows); row++)
		for (size_t len = 0; len <= strlen(row->message); len++)
			for (size_t columns = 1; columns <= 64; columns *= 4) {
				char *message = strndup(row->message, len);
				struct text out = {0};

				message_wrap(&out, message, columns, 0);
				CHECK(letters_count(out.data, out.len) ==
					letters_count(message, len));
				text_finish(&out);
				free(message);
			}
}

int main(void)
{
	static const struct check_case cases[] = {
		{"messages are wrapped, and commands stand alone", table},
		{"no letter is lost, however a message ends", cuts},
	};

	return CHECK_RUN(cases);
}
