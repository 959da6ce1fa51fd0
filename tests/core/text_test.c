/* Text as it grows, and the small formats of core/base/. */
#include <linux/magic.h>
#include <string.h>

#include "harness/check.h"
#include "core/base/linux.h"
#include "core/base/password.h"
#include "core/base/protobuf.h"
#include "core/state/record.h"
#include "core/base/scan.h"
#include "core/base/text.h"
#include "core/base/utf8.h"
#include "core/base/word.h"

static void room_is_kept(void)
{
	struct text text = {0};
	size_t room;

	CHECK(text_reserve(&text, 1000));
	room = text.room;
	CHECK(room >= 1000 && text.len == 0);
	CHECK(text_reserve(&text, room) && text.room == room);
	CHECK(text_reserve(&text, room + 1) && text.room > room);
	text_finish(&text);
	CHECK(!text.data && !text.len && !text.room);
}

/* What is printed is one number or word: nothing is nothing, and what is too long is cut. */
static void what_is_printed(void)
{
	static const char X[] = "xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx";
	struct text text = {0};

	text_printf(&text, "%s", "");
	CHECK_EQUAL(text.len, 0);
	text_printf(&text, "%s%s%s%s", X, X, X, X);
	CHECK_EQUAL(text.len, 255);
	text_printf(&text, "%d", 7);
	CHECK(text.len == 256 && text.data[254] == 'x' && text.data[255] == '7');
	text_finish(&text);
}

static void keys(void)
{
	struct text text = {0};

	text_key_u64(&text, "a", 1);
	text_put(&text, ",{");
	text_key_string(&text, "b", "c");
	text_key_time(&text, "d", -1);
	text_add(&text, "}", 2);
	CHECK_STRING(text.data, "\"a\":1,{\"b\":\"c\",\"d\":\"1970-01-01T00:00:00.000Z\"}");
	text_finish(&text);
}

/* Writes `string` as JSON, compares it with `json`, and reads it back. */
static void string_check(const char *string, const char *json)
{
	struct text text = {0};
	struct scan scan;
	char back[64];

	text_string(&text, string);
	scan = (struct scan){.at = text.data, .end = text.data + text.len};
	scan_string(&scan, back, sizeof(back));
	CHECK(!scan.bad && scan.at == scan.end);
	CHECK_STRING(back, string);
	text_add(&text, "", 1);
	CHECK_STRING(text.data, json);
	text_finish(&text);
}

/* Names of users are what the system says: UTF-8 as a rule. */
static void strings(void)
{
	string_check("j\xc3\xbcrgen", "\"j\xc3\xbcrgen\"");
	string_check("\xe6\x9d\x8e \xf0\x9f\x94\x92", "\"\xe6\x9d\x8e \xf0\x9f\x94\x92\"");
	string_check("a\"b\\c\n\x7f", "\"a\\\"b\\\\c\\u000a\\u007f\"");
	string_check("j\xfcrgen", "\"j\\u00fcrgen\""); /* Latin-1 */
	string_check("\xc3", "\"\\u00c3\"");           /* cut short */
	string_check("\xe6\x9d", "\"\\u00e6\\u009d\"");
	string_check("\xc0\xaf", "\"\\u00c0\\u00af\"");                       /* overlong */
	string_check("\xed\xa0\x80", "\"\\u00ed\\u00a0\\u0080\"");            /* a surrogate */
	string_check("\xf4\x90\x80\x80", "\"\\u00f4\\u0090\\u0080\\u0080\""); /* too high */
	string_check("\xc2\x9b", "\"\\u00c2\\u009b\"");                       /* CSI */
	string_check("\xe2\x80\xa8", "\"\\u00e2\\u0080\\u00a8\"");            /* a line end */
	string_check("\xe2\x80\xae", "\"\\u00e2\\u0080\\u00ae\"");            /* right to left */
	string_check("\xe2\x81\xa6", "\"\\u00e2\\u0081\\u00a6\"");            /* an isolate */
	string_check(
		"\xe2\x80\x99\xe2\x80\x94", "\"\xe2\x80\x99\xe2\x80\x94\""); /* a quote, a dash */
	string_check("\xe2\x80\x8c\xe2\x80\x8d", "\"\xe2\x80\x8c\xe2\x80\x8d\""); /* joiners */

	struct text narrow = {.narrow = true};

	text_string(&narrow, "\xe2\x80\x99");
	text_add(&narrow, "", 1);
	CHECK_STRING(narrow.data, "\"\\u00e2\\u0080\\u0099\"");
	text_finish(&narrow);
}

static void utf8_is_decoded(void)
{
	static const struct {
		const char *bytes;
		int32_t code;
		int len;
	} rows[] = {{"\x7f", 0x7f, 1}, {"\xc2\x80", 0x80, 2}, {"\xdf\xbf\x80", 0x7ff, 2},
		{"\xe0\xa0\x80", 0x800, 3}, {"\xed\x9f\xbf", 0xd7ff, 3},
		{"\xee\x80\x80", 0xe000, 3}, {"\xf0\x90\x80\x80", 0x10000, 4},
		{"\xf4\x8f\xbf\xbf", 0x10ffff, 4}, {"\x80\x80", UTF8_INVALID, 1},
		{"\xf5\x80\x80\x80", UTF8_INVALID, 1}, {"\xe6\x9d", UTF8_INVALID, 2},
		{"\xe6x", UTF8_INVALID, 1}, {"\xc1\xbf", UTF8_INVALID, 2},
		{"\xe0\x9f\xbf", UTF8_INVALID, 3}, {"\xf0\x8f\xbf\xbf", UTF8_INVALID, 4},
		{"\xed\xa0\x80", UTF8_INVALID, 3}, {"\xed\xbf\xbf", UTF8_INVALID, 3},
		{"\xf4\x90\x80\x80", UTF8_INVALID, 4}};

	for (size_t i = 0; i < sizeof(rows) / sizeof(*rows); i++) {
		const char *end = rows[i].bytes;

		CHECK(utf8_next(&end) == rows[i].code);
		CHECK_EQUAL(end - rows[i].bytes, rows[i].len);
	}
	CHECK_EQUAL(utf8_length("j\xc3\xbcrgen \xf0\x9f\x94\x92"), 8);
	CHECK(utf8_length("j\xfcrgen") == -1);
	/* ASCII is skipped in words of eight bytes, so another byte must be found at each place in a word. */
	for (size_t at = 0; at < 23; at++) {
		char text[] = "twenty-four ASCII bytes.";

		text[at] = '\xc3';
		CHECK(utf8_length(text) == -1);
		text[at + 1] = '\xbc';
		CHECK_EQUAL(utf8_length(text), 23);
	}
}

/* What messages call a record is what its line does. */
static void words(void)
{
	for (enum record_kind kind = 0; kind < RECORD_KINDS; kind++) {
		struct record record = record_new(kind, 0);
		struct text line = {0}, word = {0};

		record_write(&record, "box", &line);
		text_add(&line, "", 1);
		text_key_string(&word, "event", record_kind_word(kind));
		text_add(&word, "", 1);
		CHECK(strstr(line.data, word.data));
		text_finish(&line);
		text_finish(&word);
	}
}

static void shell_words(void)
{
	static const char *const rows[][2] = {{"/run/a+b@c,d=1", "/run/a+b@c,d=1"},
		{"it's odd", "'it'\\''s odd'"}, {"j\xc3\xbcrgen", "'j\xc3\xbcrgen'"},
		{"a b\n'", "$'a b\\012\\047'"}, {"\xe2\x80\xae", "$'\\342\\200\\256'"}};
	static char word[WORD_QUOTED], huge[2 * PATH_MAX];

	for (size_t i = 0; i < sizeof(rows) / sizeof(*rows); i++)
		CHECK_STRING(word_quote(word, rows[i][0]), rows[i][1]);
	for (const char *odd = " !\"#$&()*;<>?[\\]`{|}~"; *odd;
		odd++) { /* each alone needs quotes */
		const char bare[] = {*odd, '\0'}, quoted[] = {'\'', *odd, '\'', '\0'};

		CHECK_STRING(word_quote(word, bare), quoted);
	}
	CHECK_STRING(word_quote(word, "'"), "''\\'''");
	CHECK_STRING(word_quote(word, "\\n\t"), "$'\\134n\\011'");
	memset(huge, '\n', sizeof(huge) - 1);
	CHECK_EQUAL(strlen(word_quote(word, huge)), WORD_QUOTED - 1);
}

static void mistyped_words(void)
{
	unsigned distance = UINT_MAX;

	CHECK(!word_closer("stauts", "audit", &distance));
	CHECK(!word_closer("statusstatusstatusstatusstatusstatus", "status", &distance));
	CHECK(word_closer("stauts", "status", &distance) && distance == 1);
	CHECK(!word_closer("stauts", "starts", &distance));
	CHECK(word_closer("STATUS", "status", &distance) && distance == 0);
}

static void whole_flags(void)
{
	CHECK(word_is_flag("--slots", "slots") && word_is_flag("--slots=2", "slots"));
	CHECK(!word_is_flag("--slot", "slots") && !word_is_flag("--slots", "slot"));
	CHECK(!word_is_flag("-slots", "slots"));
}

static void passwords(void)
{
	char shown[PASSWORD_HIDE_ROOM];
	size_t len = 0;

	CHECK_STRING(password_find("user=a,etcd=e1:2379,etcd_user=b:c:d,bg", &len), "c:d,bg");
	CHECK_EQUAL(len, 3);
	CHECK(!password_find("etcd=https://users:2379,user=a,password_file=/a:b", &len));
	CHECK_STRING(password_hide("--user=a:b", shown), "--user=a:...");
	CHECK_STRING(password_hide("Password=a", shown), "Password=...");
	CHECK_STRING(password_hide("etcd=e1:2379", shown), "etcd=e1:2379");
}

static void mount_lines(void)
{
	struct mount_line mount;
	char path[32];

	CHECK(mount_line_parse("71 25 0:53 /r\\134n /my\\040locks rw shared:7 - fuse.loktfs x "
			       "rw,user_id=1000,group_id=9,allow_other\n",
		&mount));
	CHECK(mount.number == 71 && mount.owner == 1000 && mount.allow_other);
	CHECK_STRING(mount.device, "0:53");
	CHECK_STRING(mount.root, "/r\\n");
	CHECK_STRING(mount.point, "/my locks");
	CHECK_STRING(mount.type, MOUNT_TYPE);
	CHECK(mount_line_is(&mount, "x") && !mount_line_is(&mount, MOUNT_DEMO));
	CHECK(mount_line_parse("2 1 8:1 / /user_id=7,allow_other rw - ext4 /dev/a rw\n", &mount));
	CHECK(mount.owner == 0 && !mount.allow_other && !mount_line_is(&mount, "/dev/a"));
	CHECK(!mount_line_parse("2 1 8:1 / /", &mount) && !mount_line_parse("x - y", &mount));
	instance_unescape(path, "mnt-my\\x2dlocks\\x");
	CHECK_STRING(path, "/mnt/my-locks\\x");

	char instance[INSTANCE_MAX + 1], lengthy[INSTANCE_MAX + 1] = "/";

	CHECK(instance_escape(instance, "/.a/my-locks/.b c"));
	CHECK_STRING(instance, "\\x2ea-my\\x2dlocks-.b\\x20c");
	CHECK(instance_escape(instance, "/%i\\x20@"));
	CHECK_STRING(instance, "\\x25i\\x5cx20\\x40");
	CHECK(instance_escape(instance, "/"));
	CHECK_STRING(instance, "-");
	memset(lengthy + 1, ' ', INSTANCE_MAX - 1);
	CHECK(!instance_escape(instance, lengthy));
}

#define STAT_REST " T 7 9 9 0 -1 4194308 1 2 3 4 5 6 7 8 20 0 3 0 250 9 9 18446744073709551615 1 2 "

static void stat_lines(void)
{
	struct stat_line stat;

	CHECK(stat_line_parse("9 (a\nb) R 1)" STAT_REST "4096 0 0 256\n", 100, &stat));
	CHECK(stat.state == 'T' && stat.parent == 7 && stat.flags == 4194308 && stat.threads == 3);
	CHECK(stat.start_ns == 2500000000 && stat.narrow && stat.exit_code == 256);
	CHECK_STRING(stat.name, "a\nb");
	CHECK(stat_line_parse("9 ()" STAT_REST "140737488347136 0\n", 100, &stat));
	CHECK(!*stat.name && !stat.narrow && stat.exit_code == 0);
	CHECK(!stat_line_parse("9 (a) S 1", 100, &stat) && !stat_line_parse("", 100, &stat));
}

#define PB(literal) ((struct pb){literal, sizeof(literal) - 1})

/* The bytes are those of the examples in the encoding guide of Protocol Buffers. */
static void protobuf_written(void)
{
	struct text text = {0}, failed = {.failed = true};

	pb_put_string(&text, 2, "testing");
	pb_put_string(&text, 4, NULL);
	pb_put_number(&text, 1, 150);
	pb_wrap(&text, 3, 9);
	text_add(&text, "", 1);
	CHECK_STRING(text.data, "\x12\x07testing\x1a\x03\x08\x96\x01");
	text_finish(&text);
	pb_wrap(&failed, 1, 0);
	CHECK_EQUAL(failed.len, 0);
}

static void protobuf_read(void)
{
	const struct pb message = PB("\x21ghijklmn\x2dghij\x12\x07testing\x1a\x03\x08\x96\x01");
	const struct pb malformed[] = {PB("\x08"), PB("\x08\x96"), PB("\x12\x02x"), PB("\x0b"),
		PB("\x08\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\x01")};
	char string[5];

	CHECK(pb_is_valid(message));
	CHECK_EQUAL(pb_get(pb_get(message, 3).bytes, 1).number, 150);
	CHECK_EQUAL(pb_get(message, 9).bytes.len, 0);
	pb_copy(string, sizeof(string), pb_get(message, 2).bytes);
	CHECK_STRING(string, "test");
	for (size_t i = 0; i < sizeof(malformed) / sizeof(*malformed); i++)
		CHECK(!pb_is_valid(malformed[i]));
}

static void remote_file_systems(void)
{
	CHECK(magic_is_remote(NFS_SUPER_MAGIC) && magic_is_remote(OCFS2_SUPER_MAGIC));
	CHECK(!magic_is_remote(EXT4_SUPER_MAGIC) && !magic_is_remote(TMPFS_MAGIC));
}

int main(void)
{
	static const struct check_case cases[] = {
		{"room is kept, and more of it made", room_is_kept},
		{"what is printed is whole, or cut", what_is_printed},
		{"keys are parted where they have to be", keys},
		{"strings are JSON, and read as what was written", strings},
		{"UTF-8 is decoded", utf8_is_decoded},
		{"a record has one word", words},
		{"any text is one word of a shell", shell_words},
		{"a mistyped word finds the nearest one", mistyped_words},
		{"a flag counts only with its whole name", whole_flags},
		{"etcd's password is found in options", passwords},
		{"mounts and units have their paths", mount_lines},
		{"a process is read whatever its name", stat_lines},
		{"NFS is remote, and a disk is not", remote_file_systems},
		{"protobuf is written as its guide shows", protobuf_written},
		{"protobuf is read, or refused", protobuf_read},
	};

	return CHECK_RUN(cases);
}
