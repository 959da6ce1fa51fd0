/* See ticks.h. */
#include "ticks.h"

#include <assert.h>
#include <time.h>

#define TICKS 8
/* No tick is drawn within this many thousandths of either end of the axis, where its label would not fit. */
#define MARGIN 80
#define MINUTE 60
#define HOUR (60 * MINUTE)
#define DAY (24 * HOUR)

/* Returns the seconds between two ticks. */
static int64_t step_choose(int64_t span_ms)
{
	static const int steps[] = {1, 2, 5, 15, 30, MINUTE, 2 * MINUTE, 5 * MINUTE, 15 * MINUTE,
		30 * MINUTE, HOUR, 2 * HOUR, 3 * HOUR, 6 * HOUR, 12 * HOUR};
	int64_t step = DAY;

	for (size_t i = 0; i < sizeof(steps) / sizeof(*steps); i++)
		if (span_ms <= steps[i] * 1000LL * TICKS)
			return steps[i];
	while (span_ms > step * 1000 * TICKS)
		step *= 2;
	return step;
}

static const char *format_choose(int64_t step, const struct tm *local)
{
	if (step < MINUTE)
		return "%T";
	if (step > 32 * DAY)
		return "%b %Y";
	return step >= DAY || (local->tm_hour == 0 && local->tm_min == 0) ? "%b %e" : "%R";
}

static struct tm local_of(int64_t seconds)
{
	const time_t time = (time_t)seconds;
	struct tm local = {0};

	localtime_r(&time, &local);
	return local;
}

/* If the ticks are more than an hour apart, each uses the UTC offset of its own time, since daylight saving time may
 * begin or end between two ticks. */
void ticks_put(struct markup *markup, const char *part, int64_t from_ms, int64_t to_ms)
{
	const int64_t step = step_choose(to_ms - from_ms);
	const int64_t offset = local_of(from_ms / 1000).tm_gmtoff;
	char x[32], label[32];

	assert(from_ms < to_ms);
	for (int64_t wall = (from_ms / 1000 + offset) / step * step; wall - offset <= to_ms / 1000;
		wall += step) {
		const int64_t at =
			wall - (step > HOUR ? local_of(wall - offset).tm_gmtoff : offset);
		const int64_t permille = (at * 1000 - from_ms) * 1000 / (to_ms - from_ms);
		const struct tm local = local_of(at);

		if (permille < MARGIN || permille > 1000 - MARGIN)
			continue;
		snprintf(x, sizeof(x), "%d.%d%%", (int)permille / 10, (int)permille % 10);
		strftime(label, sizeof(label), format_choose(step, &local), &local);
		MARKUP(markup, part, {"x", x}, {"label", label});
	}
}
