/* See duration.h. */
#include "duration.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

#include "str.h"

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

const char *duration_text(int64_t ms)
{
	char text[DURATION_TEXT];

	duration_spell(text, ms);
	return str("%s", text);
}

const char *duration_argument(int64_t ms)
{
	static const struct {
		int64_t ms;
		const char *name;
	} exact[] = {{86400000, "d"}, {3600000, "h"}, {60000, "m"}, {1000, "s"}, {1, "ms"}};
	size_t i = 0;

	while (ms % exact[i].ms != 0)
		i++;
	return str("%" PRId64 "%s", ms / exact[i].ms, exact[i].name);
}

const char *duration_coarse(int64_t ms)
{
	const int64_t s = ms > 0 ? ms / 1000 : 0;

	if (s < 60)
		return str("%" PRId64 "s", s);
	if (s < 3600)
		return str("%" PRId64 "m", s / 60);
	if (s < 48 * 3600)
		return str("%" PRId64 "h", s / 3600);
	return str("%" PRId64 "d", s / 86400);
}

const char *duration_rounded(int64_t ms)
{
	int64_t unit_s = 86400;

	if (ms < 60 * 1000)
		unit_s = 1;
	else if (ms < 3600 * 1000)
		unit_s = 60;
	else if (ms < 48 * 3600 * 1000)
		unit_s = 3600;
	return duration_coarse(ms + unit_s * 1000 / 2);
}

int64_t monotonic_us(void)
{
	struct timespec now;

	clock_gettime(CLOCK_MONOTONIC, &now);
	return (int64_t)now.tv_sec * 1000000 + now.tv_nsec / 1000;
}

int64_t monotonic_ms(void)
{
	return monotonic_us() / 1000;
}

int64_t boot_ms(void)
{
	struct timespec now;

	clock_gettime(CLOCK_BOOTTIME, &now);
	return (int64_t)now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

bool duration_is_ambiguous(const char *text)
{
	const char *unit = strpbrk(text, "MPpWwDdHh");

	return unit && *unit == 'M' && !isalpha((unsigned char)unit[1]);
}
