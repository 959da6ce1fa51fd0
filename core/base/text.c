/* See text.h. */
#include "text.h"

#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

void text_finish(struct text *text)
{
	free(text->data);
	*text = (struct text){0};
}

bool text_reserve(struct text *text, size_t more)
{
	size_t room = text->room ? text->room : 512;
	char *data;

	if (text->failed)
		return false;
	if (text->room - text->len >= more)
		return true;
	while (room - text->len < more)
		room *= 2;
	data = realloc(text->data, room);
	if (!data) {
		text->failed = true;
		return false;
	}
	text->data = data;
	text->room = room;
	return true;
}

void text_printf(struct text *text, const char *format, ...)
{
	char line[256];
	va_list args;

	va_start(args, format);
	int len = vsnprintf(line, sizeof(line), format, args);
	va_end(args);
	if (len > 0)
		text_add(text, line, (size_t)len < sizeof(line) ? (size_t)len : sizeof(line) - 1);
}

void text_u64(struct text *text, uint64_t number)
{
	static const char pairs[] = "00010203040506070809101112131415161718192021222324"
				    "25262728293031323334353637383940414243444546474849"
				    "50515253545556575859606162636465666768697071727374"
				    "75767778798081828384858687888990919293949596979899";
	char digits[20];
	size_t at = sizeof(digits);

	while (number >= 10) { /* two at a time: a line has a dozen numbers */
		at -= 2;
		memcpy(digits + at, pairs + number % 100 * 2, 2);
		number /= 100;
	}
	if (number > 0 || at == sizeof(digits))
		digits[--at] = (char)('0' + number);
	text_add(text, digits + at, sizeof(digits) - at);
}

/* Whether a byte stands for itself between quotes. */
static bool is_plain(unsigned char c)
{
	return c >= ' ' && c < 0x7f && c != '"' && c != '\\';
}

/* The length of the UTF-8 character at `c` that stands for itself between quotes; 0 if there is none. The bounds of the
 * second byte leave out overlong forms, surrogates and what is above U+10FFFF (RFC 3629), and the controls
 * U+0080 to U+009F. U+2000 to U+207F are left out for the line ends and the changes of direction among them. */
static size_t letter_len(const unsigned char *c)
{
	static const struct {
		unsigned char first, last, low, high;
	} forms[] = {{0xc2, 0xc2, 0xa0, 0xbf}, {0xc3, 0xdf, 0x80, 0xbf}, {0xe0, 0xe0, 0xa0, 0xbf},
		{0xe1, 0xe1, 0x80, 0xbf}, {0xe2, 0xe2, 0x82, 0xbf}, {0xe3, 0xec, 0x80, 0xbf},
		{0xed, 0xed, 0x80, 0x9f}, {0xee, 0xef, 0x80, 0xbf}, {0xf0, 0xf0, 0x90, 0xbf},
		{0xf1, 0xf3, 0x80, 0xbf}, {0xf4, 0xf4, 0x80, 0x8f}};
	const size_t len = *c < 0xe0 ? 2 : *c < 0xf0 ? 3 : 4;
	size_t form = 0;

	while (form < sizeof(forms) / sizeof(*forms) && *c > forms[form].last)
		form++;
	if (form == sizeof(forms) / sizeof(*forms) || *c < forms[form].first ||
		c[1] < forms[form].low || c[1] > forms[form].high)
		return 0;
	for (size_t i = 2; i < len; i++)
		if ((c[i] & 0xc0) != 0x80)
			return 0;
	return len;
}

void text_string(struct text *text, const char *string)
{
	text_add(text, "\"", 1);
	for (;;) {
		const char *end = string;
		size_t len;

		while ((len = is_plain((unsigned char)*end) ? 1 : letter_len((const void *)end)) >
			0)
			end += len;
		text_add(text, string, (size_t)(end - string));
		if (*end == '\0')
			break;
		if (*end == '"' || *end == '\\')
			text_add(text, (char[]){'\\', *end}, 2);
		else
			text_printf(text, "\\u%04x", (unsigned char)*end);
		string = end + 1;
	}
	text_add(text, "\"", 1);
}

/* Days since 1970 to a date of the Gregorian calendar (Howard Hinnant, days algorithms, 2013). */
static void date_of(int64_t days, int64_t *year, unsigned *month, unsigned *day)
{
	int64_t z = days + 719468, era = z / 146097;
	unsigned doe = (unsigned)(z - era * 146097);
	unsigned yoe = (doe - doe / 1460 + doe / 36524 - doe / 146096) / 365;
	unsigned doy = doe - (365 * yoe + yoe / 4 - yoe / 100), mp = (5 * doy + 2) / 153;

	*day = doy - (153 * mp + 2) / 5 + 1;
	*month = mp < 10 ? mp + 3 : mp - 9;
	*year = (int64_t)yoe + era * 400 + (*month <= 2);
}

/* Writes `value` as `width` digits at `at`; returns what follows them. */
static char *digits_put(char *at, unsigned value, int width)
{
	for (int i = width - 1; i >= 0; i--, value /= 10)
		at[i] = (char)('0' + value % 10);
	return at + width;
}

void text_time(struct text *text, int64_t wall_ms)
{
	char out[] = "\"0000-00-00T00:00:00.000Z\"", *at = out + 1;
	int64_t days = wall_ms / 86400000, year;
	unsigned month, day, ms;

	if (wall_ms < 0) /* before 1970 no lock was ever taken: a clock that is not set */
		days = wall_ms = 0;
	ms = (unsigned)(wall_ms % 86400000);
	date_of(days, &year, &month, &day);
	at = digits_put(at, (unsigned)(year % 10000), 4) + 1;
	at = digits_put(at, month, 2) + 1;
	at = digits_put(at, day, 2) + 1;
	at = digits_put(at, ms / 3600000, 2) + 1;
	at = digits_put(at, ms / 60000 % 60, 2) + 1;
	at = digits_put(at, ms / 1000 % 60, 2) + 1;
	digits_put(at, ms % 1000, 3);
	text_add(text, out, sizeof(out) - 1);
}

void text_element(struct text *text)
{
	if (text->len && text->data[text->len - 1] != '[')
		text_add(text, ",", 1);
}

void text_key(struct text *text, const char *key)
{
	if (text->len && text->data[text->len - 1] != '{')
		text_add(text, ",", 1);
	text_add(text, "\"", 1);
	text_put(text, key);
	text_add(text, "\":", 2);
}

void text_key_string(struct text *text, const char *key, const char *value)
{
	text_key(text, key);
	text_string(text, value);
}

void text_key_u64(struct text *text, const char *key, uint64_t value)
{
	text_key(text, key);
	text_u64(text, value);
}

void text_key_time(struct text *text, const char *key, int64_t wall_ms)
{
	text_key(text, key);
	text_time(text, wall_ms);
}
