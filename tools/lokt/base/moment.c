/* See moment.h. */
#include "moment.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <time.h>

#include "core/base/duration.h"
#include "core/base/err.h"

#define AGO "ago"
#define DIGITS "0123456789"
/* The most digits in `@SECONDS`. A longer number is probably in milliseconds. */
#define EPOCH_DIGITS 11
/* The greatest age, about ten years. The limit keeps a number of seconds since 1970 from being read as an age. */
#define AGE_MAX_MS (3660ULL * 24 * 3600 * 1000)

static bool is_year(long number)
{
	return number >= 1970 && number <= 2099;
}

/* Returns true if both halves of a four-digit number are from 1 to 31, like a month and a day in either order. */
static bool is_month_and_day(long number)
{
	return number / 100 >= 1 && number / 100 <= 31 && number % 100 >= 1 && number % 100 <= 31;
}

/* Returns true for eight digits that look like a date, with the year first or last. A multiple of 3600 is taken as a number
 * of seconds instead: 20736000 is 240 days. */
static bool is_date_number(const char *text, size_t len)
{
	const long number = strtol(text, NULL, 10);

	return len == 8 && strspn(text, DIGITS) == 8 && number % 3600 != 0 &&
		((is_year(number / 10000) && is_month_and_day(number % 10000)) ||
			(is_year(number % 10000) && is_month_and_day(number / 10000)));
}

/* Reads `10m`, or `10m ago`. Returns false if it is neither. */
static bool age_parse(const char *text, uint64_t *ms)
{
	size_t len = blanks_trim(&text, strlen(text));

	if (len > strlen(AGO) && strncasecmp(text + len - strlen(AGO), AGO, strlen(AGO)) == 0)
		len -= strlen(AGO);
	else if (is_date_number(text, len))
		return false;
	return duration_parse_up_to(text, len, AGE_MAX_MS, ms) == OK;
}

/* Reads `@1769631312`, seconds since 1970 as date(1) takes them. Returns false if it is something else. */
static bool epoch_parse(const char *text, int64_t *ms)
{
	const size_t digits = *text == '@' ? strspn(text + 1, DIGITS) : 0;

	if (digits == 0 || digits > EPOCH_DIGITS || text[1 + digits])
		return false;
	*ms = strtoll(text + 1, NULL, 10) * 1000;
	return true;
}

/* Returns false for a day like 30 February, which mktime(3) would move into March. */
static bool day_exists(const struct tm *tm)
{
	struct tm day = {.tm_year = tm->tm_year, .tm_mon = tm->tm_mon, .tm_mday = tm->tm_mday};

	timegm(&day);
	return day.tm_mday == tm->tm_mday;
}

/* Parses a date such as `20260128`, which a time of four or six digits may follow. Returns the end of the date, or NULL. */
static const char *compact_date_read(const char *text, struct tm *tm)
{
	const size_t digits = strspn(text, DIGITS);
	int year, month, day;

	if ((digits != 8 && digits != 12 && digits != 14) ||
		sscanf(text, "%4d%2d%2d", &year, &month, &day) != 3 || !is_year(year) ||
		month < 1 || month > 12)
		return NULL;
	tm->tm_year = year - 1900;
	tm->tm_mon = month - 1;
	tm->tm_mday = day;
	return text + 8;
}

/* Parses a date such as `2026-01-28` or `01-28`. Returns the end of the date, or NULL. It also checks the digits itself,
 * because strptime(3) would accept 26 as a year, and would read the day 45 as 4. */
static const char *dashed_date_read(const char *text, enum moment_way way, struct tm *tm)
{
	const struct tm today = *tm;
	const bool has_year = strspn(text, DIGITS) == 4;
	const char *end = strptime(text, has_year ? "%Y-%m-%d" : "%m-%d", tm);

	if (!has_year && ((tm->tm_mon - today.tm_mon) * 31 + tm->tm_mday - today.tm_mday) * way < 0)
		tm->tm_year += way;
	return end && !isdigit((unsigned char)*end) ? end : NULL;
}

/* Parses a date at `*text` into `tm`, and advances `*text`. Returns false if there is no valid date. On entry `tm` is today.
 * If the date has no year, `way` chooses between its last and its next occurrence. */
static bool date_read(const char **text, enum moment_way way, struct tm *tm)
{
	static const struct {
		const char *word;
		int days;
	} words[] = {{"yesterday", -1}, {"today", 0}, {"tomorrow", 1}};
	struct tm read = *tm;
	const char *start = *text + strspn(*text, " ");
	const char *end = compact_date_read(start, &read);

	if (!end && isdigit((unsigned char)*start))
		end = dashed_date_read(start, way, &read);
	if (end && !day_exists(&read))
		return false;
	for (size_t i = 0; !end && i < sizeof(words) / sizeof(words[0]); i++)
		if (strncasecmp(*text, words[i].word, strlen(words[i].word)) == 0) {
			end = *text + strlen(words[i].word);
			read.tm_mday += words[i].days;
		}
	if (!end)
		return false;
	*tm = read;
	*text = *end == 'T' ? end + 1 : end;
	return true;
}

/* Parses a weekday such as `friday` or `fri` at `*text`, and advances `*text`. Returns false if there is none. It moves `tm`
 * from today to the last or the next such day, which may be today. */
static bool weekday_read(const char **text, enum moment_way way, struct tm *tm)
{
	struct tm read = {};
	const char *end = strptime(*text, " %a", &read);

	if (!end)
		return false;
	tm->tm_mday += ((read.tm_wday - tm->tm_wday) * way + 7) % 7 * way;
	*text = end;
	return true;
}

/* Parses a time of day such as `2015` (20:15) or `201512`. Returns the end of the time, or NULL. */
static const char *compact_time_read(const char *text, struct tm *tm)
{
	const size_t digits = strspn(text, DIGITS);
	int hour, minute, second = 0;

	if ((digits != 4 && digits != 6) ||
		sscanf(text, digits == 4 ? "%2d%2d" : "%2d%2d%2d", &hour, &minute, &second) < 2 ||
		hour > 23 || minute > 59 || second > 59)
		return NULL;
	tm->tm_hour = hour;
	tm->tm_min = minute;
	tm->tm_sec = second;
	return text + digits;
}

/* Parses a time of day at `*text` into `tm` and the milliseconds `*ms`, and advances `*text`. Returns false if there is none.
 * After a date (`dated`), it also accepts an hour alone, or digits without colons. */
static bool time_read(const char **text, bool dated, struct tm *tm, int *ms)
{
	static const char *const formats[] = {"%H:%M:%S", "%I:%M %p", "%I %p", "%H:%M", "%H"};
	const size_t n = sizeof(formats) / sizeof(formats[0]) - !dated;
	const char *end = dated ? compact_time_read(*text + strspn(*text, " "), tm) : NULL;

	for (size_t i = 0; !end && i < n; i++) {
		struct tm read = *tm;

		if ((end = strptime(*text, formats[i], &read)))
			*tm = read;
	}
	if (!end)
		return false;
	if (*end == '.' || *end == ',')
		for (int worth = 100; isdigit((unsigned char)*++end); worth /= 10)
			*ms += (*end - '0') * worth;
	*text = end;
	return true;
}

/* Parses a time zone at `*text`, if there is one: an offset, "UTC", or a name of the local zone. Returns true if the caller
 * must apply tm_gmtoff. For a name of the local zone, it sets tm_isdst and returns false. */
static bool zone_read(const char **text, struct tm *tm)
{
	const char *const names[] = {tzname[0], tzname[1], "UTC"};
	const char *end = strptime(*text, "%z", tm), *word = *text + strspn(*text, " ");

	for (int i = 0; !end && i < 3; i++)
		if (strcasecmp(word, names[i]) == 0) {
			*text = word + strlen(word);
			tm->tm_gmtoff = 0;
			tm->tm_isdst = i == 1;
			return i == 2;
		}
	*text = end ? end : *text;
	return end;
}

static int64_t tm_ms(struct tm tm, bool zoned)
{
	const long offset = tm.tm_gmtoff;

	return (int64_t)(zoned ? timegm(&tm) - offset : mktime(&tm)) * 1000;
}

bool moment_parse(const char *text, enum moment_way way, int64_t *ms)
{
	const int64_t now_ms = moment_now_ms();
	const time_t now = (time_t)(now_ms / 1000);
	uint64_t age;
	struct tm tm;
	int part = 0;

	if (way == MOMENT_LAST && age_parse(text, &age)) {
		*ms = now_ms - (int64_t)age;
		return true;
	}
	if (epoch_parse(text, ms))
		return true;
	localtime_r(&now, &tm);
	tm.tm_hour = tm.tm_min = tm.tm_sec = 0;
	tm.tm_isdst = -1;

	const bool weekly = weekday_read(&text, way, &tm);
	const bool dated = weekly || date_read(&text, way, &tm);
	const bool timed = time_read(&text, dated, &tm, &part);
	const bool zoned = timed && zone_read(&text, &tm);

	if ((!dated && !timed) || text[strspn(text, " ")])
		return false;
	*ms = tm_ms(tm, zoned) + part;
	/* If today's occurrence of the time is on the wrong side of now, take the one a day or a week away. */
	if ((weekly || !dated) && (*ms - now_ms) * way < 0) {
		tm.tm_mday += weekly ? 7 * way : way;
		*ms = tm_ms(tm, zoned) + part;
	}
	return true;
}

void moment_spell(char out[MOMENT_TEXT], int64_t ms)
{
	const time_t seconds = (time_t)(ms / 1000);
	struct tm tm;

	if (!localtime_r(&seconds, &tm) || !strftime(out, MOMENT_TEXT, "%F %T %Z", &tm))
		*out = '\0';
}

int64_t moment_now_ms(void)
{
	struct timespec now;

	clock_gettime(CLOCK_REALTIME, &now);
	return (int64_t)now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

void moment_stamp(char out[MOMENT_STAMP], int64_t ms)
{
	struct tm tm;
	char date[24] = "1970-01-01T00:00:00";
	time_t seconds = (time_t)(ms / 1000);

	if (ms >= 0 && gmtime_r(&seconds, &tm))
		strftime(date, sizeof(date), "%Y-%m-%dT%H:%M:%S", &tm);
	snprintf(out, MOMENT_STAMP, "%s.%03dZ", date, ms >= 0 ? (int)(ms % 1000) : 0);
}

int64_t moment_age_ms(const char *stamp)
{
	struct tm tm = {0};
	const char *rest = strptime(stamp, "%Y-%m-%dT%H:%M:%S.", &tm);

	if (!rest || strspn(rest, "0123456789") != 3)
		return -1;
	return moment_now_ms() - ((int64_t)timegm(&tm) * 1000 + strtol(rest, NULL, 10));
}
