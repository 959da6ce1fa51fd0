/* See cron_schedule.h. */
#include "cron_schedule.h"

#include <ctype.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/str.h"

#define FIRST_YEAR 2001 /* it began on a Monday */
#define MONTHS (30 * 12)
#define ALL_DAYS 0xfffffffeULL
#define ALL_MONTHS 0x1ffeULL
#define LEAST_MARGIN 90 /* minutes; more than the hour that summer time adds to a gap */

struct cron_field {
	int low, high;
	const char *names; /* three letters for each value from `low` on */
};

static bool bit_is_set(uint64_t set, int number)
{
	return set >> number & 1;
}

/* If the text at `*at` begins with `letter`, advances `*at` past it and returns true. */
static bool letter_take(const char **at, char letter)
{
	const bool found = **at == letter;

	*at += found;
	return found;
}

/* Parses the number at `*at` and advances past it. Returns the number, or -1 unless it has one to four digits. */
static int number_take(const char **at)
{
	const size_t digits = strspn(*at, "0123456789");
	const int number = digits > 0 && digits <= 4 ? atoi(*at) : -1;

	*at += digits;
	return number;
}

static int value_take(const char **at, const struct cron_field *field)
{
	for (int i = 0; field->names[3 * i]; i++) {
		if (strncasecmp(*at, field->names + 3 * i, 3) == 0) {
			*at += 3;
			return field->low + i;
		}
	}
	return number_take(at);
}

/* Parses one comma-separated item of a schedule field, such as 1-9/2. Returns its values as a bit mask, or 0 if the item is
 * invalid. Only a range may have a step. */
static uint64_t item_take(const char **at, const struct cron_field *field)
{
	int first = field->low, last = field->high, step = 1;
	bool range = letter_take(at, '*');
	uint64_t values = 0;

	if (!range) {
		first = last = value_take(at, field);
		if ((range = letter_take(at, '-')))
			last = value_take(at, field);
	}
	if (range && letter_take(at, '/'))
		step = number_take(at);
	if (first < field->low || last > field->high || step < 1)
		return 0;
	for (int value = first; value <= last; value += step)
		values |= 1ULL << value;
	return values;
}

/* Parses one schedule field, and skips the blanks after it. Returns its values as a bit mask, or 0 if it is invalid. */
static uint64_t field_take(const char **at, struct cron_field field)
{
	uint64_t values = 0, more;

	do {
		values |= more = item_take(at, &field);
	} while (more && letter_take(at, ','));
	if (!more || (**at && !isblank((unsigned char)**at)))
		return 0;
	*at += strspn(*at, " \t");
	return values;
}

static const char *word_expand(const char *text)
{
	static const char *const words[][2] = {{"@hourly", "0 * * * *"}, {"@daily", "0 0 * * *"},
		{"@midnight", "0 0 * * *"}, {"@weekly", "0 0 * * 0"}, {"@monthly", "0 0 1 * *"},
		{"@yearly", "0 0 1 1 *"}, {"@annually", "0 0 1 1 *"}};

	for (size_t i = 0; i < sizeof(words) / sizeof(*words); i++)
		if (strcmp(text, words[i][0]) == 0)
			return words[i][1];
	return text;
}

bool cron_schedule_parse(struct cron_schedule *schedule, const char *text)
{
	const char *at = word_expand(text);

	schedule->minutes = field_take(&at, (struct cron_field){0, 59, ""});
	schedule->any_hour = *at == '*';
	schedule->hours = field_take(&at, (struct cron_field){0, 23, ""});
	schedule->both_days = *at == '*';
	schedule->days = field_take(&at, (struct cron_field){1, 31, ""});
	schedule->months =
		field_take(&at, (struct cron_field){1, 12, "janfebmaraprmayjunjulaugsepoctnovdec"});
	schedule->both_days |= *at == '*';
	schedule->weekdays = field_take(&at, (struct cron_field){0, 7, "sunmontuewedthufrisat"});
	schedule->weekdays |= schedule->weekdays >> 7; /* 7 is Sunday too */
	return schedule->minutes && schedule->hours && schedule->days && schedule->months &&
		schedule->weekdays && !*at;
}

/* The state of a calendar scan that measures the gaps between a job's starts. Times are minutes since FIRST_YEAR began. */
struct calendar_walk {
	const struct cron_schedule *schedules;
	size_t count;
	int midnight; /* the start of the current day */
	int previous; /* the last start so far, or -1 */
	struct cron_gaps gaps;
};

static void start_add(struct calendar_walk *walk, int start)
{
	if (walk->previous >= 0) {
		walk->gaps.shortest = MIN(walk->gaps.shortest, start - walk->previous);
		walk->gaps.longest = MAX(walk->gaps.longest, start - walk->previous);
	}
	walk->previous = start;
}

static bool is_due(const struct cron_schedule *schedule, int month, int day, int weekday)
{
	const int matches =
		bit_is_set(schedule->days, day) + bit_is_set(schedule->weekdays, weekday);

	return bit_is_set(schedule->months, month) && matches >= (schedule->both_days ? 2 : 1);
}

/* Adds the times of day at which `schedule` fires to `starts`, which has a bit mask of minutes for each hour. */
static void starts_merge(
	struct calendar_walk *walk, const struct cron_schedule *schedule, uint64_t starts[24])
{
	for (int hour = 0; hour < 24; hour++) {
		if (!bit_is_set(schedule->hours, hour))
			continue;
		if (starts[hour] & schedule->minutes) /* two lines start in the same minute */
			walk->gaps.shortest = 0;
		starts[hour] |= schedule->minutes;
	}
}

static void day_walk(struct calendar_walk *walk, int month, int day)
{
	const int weekday = (walk->midnight / DAY_MINUTES + 1) % 7;
	uint64_t starts[24] = {0};

	for (size_t i = 0; i < walk->count; i++)
		if (is_due(&walk->schedules[i], month, day, weekday))
			starts_merge(walk, &walk->schedules[i], starts);
	for (int hour = 0; hour < 24; hour++)
		for (uint64_t left = starts[hour]; left; left &= left - 1)
			start_add(walk, walk->midnight + 60 * hour + __builtin_ctzll(left));
	walk->midnight += DAY_MINUTES;
}

static void month_walk(struct calendar_walk *walk, int year, int month)
{
	static const int lengths[] = {31, 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31};
	const bool leap = month == 2 && year % 4 == 0;

	for (int day = 1; day <= lengths[month - 1] + leap; day++)
		day_walk(walk, month, day);
}

struct cron_gaps cron_gaps_measure(const struct cron_schedule *schedules, size_t count)
{
	struct calendar_walk walk = {
		.schedules = schedules, .count = count, .previous = -1, .gaps.shortest = INT_MAX};
	int months = 1; /* one month is enough if all schedules repeat weekly */

	for (size_t i = 0; i < count; i++) {
		if (schedules[i].days != ALL_DAYS || schedules[i].months != ALL_MONTHS)
			months = MONTHS;
		walk.gaps.fixed_hours |= !schedules[i].any_hour;
	}
	for (int i = 0; i < months; i++)
		month_walk(&walk, FIRST_YEAR + i / 12, i % 12 + 1);
	return walk.gaps;
}

const char *cron_watch_time(struct cron_gaps gaps)
{
	const int margin = MIN(MAX(howmany(gaps.longest, 4), LEAST_MARGIN), DAY_MINUTES);
	const int hours = howmany(gaps.longest + margin, 60);

	/* A job that runs at least every 30 minutes, around the clock, needs a margin of only one hour. That covers a
	 * missed run, and summer time cannot lengthen its gaps. */
	if (gaps.longest <= 30 && !gaps.fixed_hours)
		return str("%dm", gaps.longest + 60);
	if (hours < 7 * 24)
		return str("%dh", hours);
	return str("%dd", howmany(hours, 24));
}
