/* See duration.h. */
#include "duration.h"

#include <inttypes.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "err.h"

#define SECOND 1000ULL
#define MINUTE (60 * SECOND)
#define HOUR (60 * MINUTE)
#define DAY (24 * HOUR)
#define WEEK (7 * DAY)
#define MONTH (32 * DAY) /* the longest month and year, and a day for a late run */
#define YEAR (367 * DAY)
#define SCALE_MAX 1000000000 /* of a fraction: nine digits count */

/* Upper and lower case are the same. */
static const struct unit {
	uint64_t ms;
	const char *words[5];
} units[] = {
	{1, {"ms", "msec", "msecs", "millisecond", "milliseconds"}},
	{SECOND, {"s", "sec", "secs", "second", "seconds"}},
	{MINUTE, {"m", "min", "mins", "minute", "minutes"}},
	{HOUR, {"h", "hr", "hrs", "hour", "hours"}},
	{DAY, {"d", "day", "days"}},
	{WEEK, {"w", "week", "weeks"}},
	{MONTH, {"mo", "month", "months"}},
	{YEAR, {"y", "year", "years"}},
};

/* The rest of the text, which is not read yet. */
struct rest {
	const char *at, *end;
};

/* A decimal number: whole + part / scale. */
struct number {
	uint64_t whole, part, scale;
};

static bool is_blank(char c)
{
	return c == ' ' || (c >= '\t' && c <= '\r');
}

size_t blanks_trim(const char **text, size_t len)
{
	static const char mark[] = "\xef\xbb\xbf";

	if (len >= 3 && memcmp(*text, mark, 3) == 0)
		*text += 3, len -= 3;
	for (; len > 0 && is_blank(**text); len--)
		++*text;
	while (len > 0 && is_blank((*text)[len - 1]))
		len--;
	return len;
}

static bool digit_next(const struct rest *rest)
{
	return rest->at < rest->end && *rest->at >= '0' && *rest->at <= '9';
}

/* Skips this letter, given in lower case, and returns true if it comes next. */
static bool letter_skip(struct rest *rest, char letter)
{
	bool found = rest->at < rest->end && (*rest->at | 0x20) == letter;

	rest->at += found;
	return found;
}

/* Reads digits, with a fraction after a point. Returns false if no digit comes next. */
static bool number_read(struct rest *rest, struct number *number)
{
	*number = (struct number){.scale = 1};
	if (!digit_next(rest))
		return false;
	for (; digit_next(rest); rest->at++)
		if (number->whole < UINT64_MAX / 10) /* else it is too large already */
			number->whole = number->whole * 10 + (uint64_t)(*rest->at - '0');
	if (rest->at == rest->end || *rest->at != '.')
		return true;
	for (rest->at++; digit_next(rest); rest->at++)
		if (number->scale < SCALE_MAX) {
			number->part = number->part * 10 + (uint64_t)(*rest->at - '0');
			number->scale *= 10;
		}
	return true;
}

/* Rounds to the nearest. It divides first, since nine digits times a year would overflow. */
static uint64_t number_times(const struct number *number, uint64_t unit)
{
	const uint64_t times = unit / number->scale, rest = unit % number->scale;

	return number->whole * unit + number->part * times +
		(number->part * rest + number->scale / 2) / number->scale;
}

static void blanks_skip(struct rest *rest)
{
	while (rest->at < rest->end && is_blank(*rest->at))
		rest->at++;
}

/* Whether the unit has this word. */
static bool unit_is(const struct unit *unit, const char *word, size_t len)
{
	for (size_t i = 0; i < 5 && unit->words[i]; i++)
		if (strlen(unit->words[i]) == len && strncasecmp(unit->words[i], word, len) == 0)
			return true;
	return false;
}

/* Reads a unit of up to `most` letters and the blanks around it. Returns its milliseconds, or 0 if
 * there is none. */
static uint64_t unit_read(struct rest *rest, size_t most)
{
	const char *word;
	size_t len = 0;

	blanks_skip(rest);
	word = rest->at;
	for (; len < most && rest->at < rest->end && !is_blank(*rest->at) && !digit_next(rest);
		len++)
		rest->at++;
	blanks_skip(rest);
	for (size_t i = 0; i < sizeof(units) / sizeof(units[0]); i++)
		if (unit_is(&units[i], word, len))
			return units[i].ms;
	return 0;
}

/* Reads a duration whose units are at most `largest`. */
static int parse(const char *text, size_t len, uint64_t largest, uint64_t most_ms, uint64_t *ms)
{
	const size_t trimmed = blanks_trim(&text, len);
	struct rest rest = {text, text + trimmed};
	const bool iso = letter_skip(&rest, 'p'); /* ISO 8601: P1DT12H, where P1M is a month */
	uint64_t least = iso ? DAY : 1, below = UINT64_MAX, total = 0;

	do {
		struct number number;
		uint64_t unit = SECOND;

		if (least == DAY && letter_skip(&rest, 't'))
			least = 1, below = DAY;
		if (!number_read(&rest, &number))
			return ERR_INVALID;
		if (rest.at < rest.end || below != UINT64_MAX || iso)
			unit = unit_read(&rest, iso ? 1 : SIZE_MAX);
		if (unit == MINUTE && least == DAY)
			unit = MONTH;
		if (unit < least || unit > largest || unit >= below ||
			number.whole > most_ms / unit)
			return ERR_INVALID;
		total += number_times(&number, unit);
		below = unit;
	} while (rest.at < rest.end && total <= most_ms);
	if (total > most_ms)
		return ERR_INVALID;
	*ms = total;
	return OK;
}

int duration_parse_up_to(const char *text, size_t len, uint64_t most_ms, uint64_t *ms)
{
	return parse(text, len, WEEK, most_ms, ms);
}

int duration_parse_watch(const char *text, size_t len, uint64_t most_ms, uint64_t *ms)
{
	return parse(text, len, YEAR, most_ms, ms);
}

int duration_parse(const char *text, size_t len, uint64_t *ms)
{
	return duration_parse_up_to(text, len, DURATION_MAX_MS, ms);
}

/* Writes "3 min 20 s", or "3 min" if the rest is 0. */
static void pair_spell(
	char out[DURATION_TEXT], int64_t big, const char *unit, int64_t small, const char *subunit)
{
	if (small)
		snprintf(out, DURATION_TEXT, "%" PRId64 " %s %" PRId64 " %s", big, unit, small,
			subunit);
	else
		snprintf(out, DURATION_TEXT, "%" PRId64 " %s", big, unit);
}

void duration_spell(char out[DURATION_TEXT], int64_t ms)
{
	int64_t s = ms / 1000;

	if (ms < 0)
		snprintf(out, DURATION_TEXT, "0 ms");
	else if (ms < 1000)
		snprintf(out, DURATION_TEXT, "%" PRId64 " ms", ms);
	else if (ms < 10000 && ms % 1000 >= 100)
		snprintf(out, DURATION_TEXT, "%" PRId64 ".%" PRId64 " s", s, ms % 1000 / 100);
	else if (s < 120)
		snprintf(out, DURATION_TEXT, "%" PRId64 " s", s);
	else if (s < 3600)
		pair_spell(out, s / 60, "min", s % 60, "s");
	else if (s < 48 * 3600)
		pair_spell(out, s / 3600, "h", s / 60 % 60, "min");
	else
		pair_spell(out, s / 86400, "d", s / 3600 % 24, "h");
}

void duration_abridge(char *out, size_t room, int64_t ms)
{
	long long s = ms / 1000, m = s / 60, h = m / 60, d = h / 24;

	if (ms < 0)
		snprintf(out, room, "-");
	else if (ms < 1000)
		snprintf(out, room, "%lldms", (long long)ms);
	else if (s < 10)
		snprintf(out, room, "%lld.%llds", s, (long long)ms % 1000 / 100);
	else if (s < 100)
		snprintf(out, room, "%llds", s);
	else if (h < 1)
		snprintf(out, room, "%lldm%llds", m, s % 60);
	else if (h < 48)
		snprintf(out, room, "%lldh%lldm", h, m % 60);
	else if (d < 100)
		snprintf(out, room, "%lldd%lldh", d, h % 24);
	else
		snprintf(out, room, "%lldd", d);
}
