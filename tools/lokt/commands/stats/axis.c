/* See axis.h. */
#include "axis.h"

#include <stdlib.h>

struct span axis_span(const struct run *run)
{
	return (struct span){
		run->at_ms - (run->waited_ms > 0 ? run->waited_ms : 0), run_end_ms(run)};
}

static int span_compare(const void *left, const void *right)
{
	const struct span *a = left, *b = right;

	return (a->from_ms > b->from_ms) - (a->from_ms < b->from_ms);
}

static void spans_collect(struct axis *axis, const struct recent_runs *recent)
{
	size_t count = 0;

	for (size_t i = 0; i < recent->count; i++) {
		struct span span = axis_span(&recent->shown[i]->run);

		if (recent->shown[i]->run.state == RUN_REFUSED) { /* first and last refusal */
			axis->spans[count++] =
				(struct span){span.from_ms, recent->shown[i]->run.at_ms};
			span.from_ms = span.to_ms;
		}
		axis->spans[count++] = span;
	}
	qsort(axis->spans, count, sizeof(*axis->spans), span_compare);
	axis->count = 1;
	for (size_t i = 1; i < count; i++) {
		struct span *last = &axis->spans[axis->count - 1];

		if (axis->spans[i].from_ms > last->to_ms)
			axis->spans[axis->count++] = axis->spans[i];
		else if (axis->spans[i].to_ms > last->to_ms)
			last->to_ms = axis->spans[i].to_ms;
	}
}

/* Returns the time from the start of the axis to `ms`. Each idle period between two runs counts as at most one column's
 * time (axis::unit_ms). */
static int64_t offset_of(const struct axis *axis, int64_t ms)
{
	int64_t offset = ms - axis->spans[0].from_ms;

	for (size_t i = 1; i < axis->count && axis->spans[i].from_ms <= ms; i++) {
		const int64_t idle = axis->spans[i].from_ms - axis->spans[i - 1].to_ms;

		offset -= idle > axis->unit_ms ? idle - axis->unit_ms : 0;
	}
	return offset;
}

void axis_fit(struct axis *axis, const struct recent_runs *recent, int columns)
{
	spans_collect(axis, recent);

	const int64_t end_ms = axis->spans[axis->count - 1].to_ms;
	const int64_t whole_ms = end_ms - axis->spans[0].from_ms;
	int64_t low = 1, high = whole_ms + 1;

	while (low < high) {
		axis->unit_ms = low + (high - low) / 2;
		if (offset_of(axis, end_ms) / axis->unit_ms < columns)
			high = axis->unit_ms;
		else
			low = axis->unit_ms + 1;
	}
	axis->unit_ms = high;
	axis->shortened = offset_of(axis, end_ms) < whole_ms;
}

int axis_column(const struct axis *axis, int64_t ms)
{
	return (int)(offset_of(axis, ms) / axis->unit_ms);
}
