/* Draws the timeline of `lokt stats NAME`. Each run gets a line with a bar, and all bars share one time axis. See
 * report.h. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "base/duration.h"
#include "base/output.h"
#include "base/prose.h"
#include "base/statusline.h"
#include "cell.h"
#include "client/freeze.h"
#include "client/mount/label.h"
#include "recent_runs.h"
#include "report.h"

/* ---- the axis ---- */

/* Maps times to screen columns for the timeline of `lokt stats NAME`. An idle period between two runs gets at most one
 * column. Otherwise each run of a nightly job would shrink to a dot. */

struct axis {
	struct span {
		int64_t from_ms, to_ms;
	} spans[2 * RECENT_RUNS_SHOWN]; /* the periods with a run, sorted and not overlapping */
	size_t count;
	int64_t unit_ms; /* the time that one column stands for */
	bool shortened;  /* true if an idle period was cut down to one column */
};

/* Returns the period from the start of a run's wait to the end of the run's hold. */
static struct span axis_span(const struct run *run)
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

/* Chooses the finest scale at which `recent->shown` fits into `columns`. `recent->shown` must not be empty. */
static void axis_fit(struct axis *axis, const struct recent_runs *recent, int columns)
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

/* Returns the timeline's screen column for the time `ms`, counting from 0. `ms` must lie within one of axis::spans. */
static int axis_column(const struct axis *axis, int64_t ms)
{
	return (int)(offset_of(axis, ms) / axis->unit_ms);
}

/* ---- the timeline ---- */

#define LABEL_TEXT 640
#define BAR_MAX 120
#define BAR_LEAST 12
#define FRAME_WIDTH 17 /* the bar's borders, two durations, and the blanks between all columns */

/* The marks of a bar, in the order of the legend. */
static const struct {
	char mark;
	const char *meaning;
} marks[] = {{'.', "waited"}, {'#', "held"}, {'=', "shared"}, {'x', "refused"}, {'*', "frozen"},
	{'>', "not ended"}, {'?', "end unknown"}};

struct layout {
	const char *name;         /* of the lock */
	bool dated;               /* true if some run began on another day than today */
	int when, who, bar, note; /* widths */
	struct axis axis;
	bool used[128]; /* indexed by character: true if some bar has that mark */
};

/* Writes a local time. */
static void when_write(char out[CELL_TEXT], int64_t ms, const char *format)
{
	const time_t seconds = (time_t)(ms / 1000);
	struct tm tm;

	if (!localtime_r(&seconds, &tm) || !strftime(out, CELL_TEXT, format, &tm))
		strcpy(out, "-");
}

static void who_write(char out[LABEL_TEXT], const struct run *run)
{
	const char *owner = *run->owner ? run->owner : "-";

	snprintf(out, LABEL_TEXT, "%.*s%s%s", (int)label_base_len(owner), owner,
		*run->host ? "@" : "", run->host);
}

static void note_write(char out[LABEL_TEXT], const struct run *run, const char *name)
{
	*out = '\0';
	if (run_is_freeze(run)) {
		const char *why = *run->detail ? run->detail : run->label;

		if (freeze_is_wide(run->names))
			text_append(out, LABEL_TEXT, "%s ", run->names + (*run->names == '@'));
		text_append(out, LABEL_TEXT, "%s%s%s",
			run->state == RUN_THAWED && run->held_ms < 0 ? "thawed" : "frozen",
			*why ? ": " : "", why);
	} else if (run->state == RUN_REFUSED) {
		if (run->count > 1)
			text_append(out, LABEL_TEXT, "%" PRIu64 " ", run->count);
		text_append(out, LABEL_TEXT, "refused: %s", run->reason);
	} else {
		run_outcome(out, run);
		if (run_is_visitor(run, name))
			text_append(out, LABEL_TEXT, ", not the job");
		if (run->take > 1)
			text_append(out, LABEL_TEXT, ", %" PRIu32 " slots", run->take);
		if (run->group)
			text_append(out, LABEL_TEXT, " (%s)", run->names);
	}
}

static void width_raise(int *width, const char *text, int most)
{
	const int needed = (int)text_width(text);

	if (needed > *width)
		*width = needed < most ? needed : most;
}

/* Narrows the wider of the columns WHO and OUTCOME by one character. Neither gets narrower than its heading. */
static void texts_narrow(struct layout *layout)
{
	if (layout->note > layout->who && layout->note > (int)strlen("OUTCOME"))
		layout->note--;
	else if (layout->who > (int)strlen("WHO"))
		layout->who--;
}

static void layout_find(struct layout *layout, const struct stats_query *query, int width)
{
	char today[CELL_TEXT], day[CELL_TEXT], text[LABEL_TEXT];

	layout->name = query->target.name;
	when_write(today, query->now_ms, "%F");
	for (size_t i = 0; i < query->recent.count; i++) {
		const struct run *run = &query->recent.shown[i]->run;

		when_write(day, axis_span(run).from_ms, "%F");
		layout->dated |= strcmp(day, today) != 0;
		who_write(text, run);
		width_raise(&layout->who, text, width / 5);
		note_write(text, run, layout->name);
		width_raise(&layout->note, text, width / 4 + 1);
	}
	layout->when = layout->dated ? sizeof("12-31 23:59") - 1 : sizeof("23:59:59") - 1;
	layout->bar = width - layout->when - layout->who - layout->note - FRAME_WIDTH;
	for (; layout->bar < BAR_LEAST; layout->bar++)
		if (output_width() > 0)
			texts_narrow(layout);
	if (layout->bar > BAR_MAX)
		layout->bar = BAR_MAX;
	axis_fit(&layout->axis, &query->recent, layout->bar);
}

/* Writes the bar of one run. A hold leaves out the column in which it ends, so that it does not overlap the next hold,
 * but it always gets at least one column. */
static void bar_write(char bar[BAR_MAX + 1], const struct layout *layout, const struct run *run)
{
	const int asked = axis_column(&layout->axis, axis_span(run).from_ms);
	const int begun = axis_column(&layout->axis, run->at_ms);
	const int ended = axis_column(&layout->axis, axis_span(run).to_ms);
	const char mark = run_is_freeze(run) ? '*' : run->shared ? '=' : '#';

	memset(bar, ' ', (size_t)layout->bar);
	bar[layout->bar] = '\0';
	memset(bar + asked, '.', (size_t)(begun - asked));
	if (run->state == RUN_REFUSED) {
		bar[begun] = bar[ended] = 'x';
		return;
	}
	memset(bar + begun, mark, (size_t)(ended > begun ? ended - begun : 1));
	if (run_is_open(run))
		bar[ended] = '>';
	else if (run->state == RUN_GRANTED || run->state == RUN_FREEZING)
		bar[begun] = '?';
}

static void entry_print(struct layout *layout, const struct run *run)
{
	char when[CELL_TEXT], waited[CELL_TEXT], held[CELL_TEXT];
	char text[LABEL_TEXT], bar[BAR_MAX + 1];

	when_write(when, axis_span(run).from_ms, layout->dated ? "%m-%d %H:%M" : "%T");
	printf("%-*s  ", layout->when, when);
	who_write(text, run);
	cell_print(text, layout->who);
	bar_write(bar, layout, run);
	for (const char *mark = bar; *mark; mark++)
		layout->used[(int)*mark] = true;
	cell_duration(waited, run->waited_ms);
	cell_duration(held, run->state == RUN_REFUSED ? RUN_UNKNOWN : run->held_ms);
	printf(" |%s| %4s %4s  ", bar, waited, held);
	note_write(text, run, layout->name);
	cell_print_last(text, layout->note, run);
}

static void legend_print(const struct layout *layout)
{
	char unit[DURATION_TEXT];
	const char *gap = "";

	for (size_t i = 0; i < sizeof(marks) / sizeof(marks[0]); i++)
		if (layout->used[(int)marks[i].mark]) {
			prose("%s%c %s", gap, marks[i].mark, marks[i].meaning);
			gap = "  ";
		}
	duration_spell(unit, layout->axis.unit_ms);
	prose("\nA column is %s%s.\n", unit,
		layout->axis.shortened ? "; idle time is left out" : "");
}

/* Says who waited longest, since that wait may be too old for the timeline. */
static void longest_wait_print(const struct run *run)
{
	char who[LABEL_TEXT], waited[CELL_TEXT], asked[CELL_TEXT];
	const char *end = run->state == RUN_WAITING ? "still waiting" : "granted";

	who_write(who, run);
	cell_duration(waited, run->waited_ms);
	when_write(asked, run->at_ms - run->waited_ms, "%F %T");
	prose("%s waited longest: %s from %s (%s).\n", who, waited, asked,
		run->state == RUN_REFUSED ? run->reason : end);
}

void timeline_print(const struct stats_query *query, int width)
{
	struct layout layout = {.who = sizeof("WHO") - 1, .note = sizeof("OUTCOME") - 1};
	const struct recent_runs *recent = &query->recent;

	layout_find(&layout, query, width);
	printf("%-*s  %-*s  %*s  WAIT HOLD  OUTCOME\n", layout.when, "ASKED", layout.who, "WHO",
		layout.bar, "");
	for (size_t i = 0; i < recent->count; i++)
		entry_print(&layout, &recent->shown[i]->run);
	if (recent->omitted)
		prose("and %" PRIu64 " more holding or waiting; lokt status shows all\n",
			recent->omitted);
	putchar('\n');
	legend_print(&layout);
	if (query->longest_wait.waited_ms > 0)
		longest_wait_print(&query->longest_wait);
}
