/* Text as it grows. */
#include <string.h>

#include "harness/check.h"
#include "core/state/record.h"
#include "core/base/scan.h"
#include "core/base/text.h"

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

int main(void)
{
	static const struct check_case cases[] = {
		{"room is kept, and more of it made", room_is_kept},
		{"what is printed is whole, or cut", what_is_printed},
		{"keys are parted where they have to be", keys},
		{"strings are JSON, and read as what was written", strings},
		{"a record has one word", words},
	};

	return CHECK_RUN(cases);
}
