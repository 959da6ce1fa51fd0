/* See duration.h. */
#include "duration.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

#include "str.h"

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
