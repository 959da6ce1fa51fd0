/* See chart.h. */
#include "chart.h"

#include <assert.h>
#include <inttypes.h>
#include <stdint.h>
#include <string.h>
#include <sys/param.h>
#include <time.h>

#include "base/moment.h"
#include "base/output.h"
#include "base/str.h"
#include "client/mount/label.h"
#include "commands/jobs/words.h"
#include "commands/stats/cell.h"
#include "markup.h"

/* ---- the time axis ---- */

/* Prints the time axis of the web page's timeline. */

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

/* Prints up to eight ticks on the time axis, at round local times. `part` names the HTML template for one tick. `from_ms`
 * and `to_ms` are the ends of the axis, in ms since 1970.
 *
 * If the ticks are more than an hour apart, each uses the UTC offset of its own time, since daylight saving time may
 * begin or end between two ticks. */
static void ticks_put(struct markup *markup, const char *part, int64_t from_ms, int64_t to_ms)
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

/* ---- the chart ---- */

/* A lane, which is one job's timeline, is 26 SVG units high. The y coordinate grows downwards. */
#define FLOOR 20 /* the y coordinate of the bottom of the bars */
#define BAR_LEAST 4
#define BAR_MOST 14
/* The shortest duration that can get the highest bar. This keeps the jitter of very short runs from showing. */
#define SCALE_LEAST_MS 1000
#define PATH_TEXT (LANE_COLUMNS * sizeof("M720 20v-14h720v14z"))
#define NOTE_TEXT 512

/* How a mark is drawn. The height of a SCALED_BAR grows with the duration of the longest run in its column that has
 * ended without failing. */
enum shape { BAR, SCALED_BAR, LINE, DOT };

/* The SVG paths that make up a lane, from back to front. `style` is a class in style.css. */
static const struct layer {
	const char *style;
	enum mark mark;
	enum shape shape;
	int y, height;
} layers[] = {
	{"frozen", MARK_FROZEN, BAR, 26, 26},
	{"held", MARK_HELD, BAR, FLOOR, BAR_MOST},
	{"untold", MARK_UNTOLD, SCALED_BAR, FLOOR, 0},
	{"ok", MARK_OK, SCALED_BAR, FLOOR, 0},
	{"wait", MARK_WAIT, LINE, 23, 0},
	{"refused", MARK_REFUSED, LINE, 23, 0},
	{"failed", MARK_FAILED, BAR, FLOOR, 12},
	{"pin", MARK_FAILED, DOT, 4, 0},
};

/* A lane at one resolution. */
struct drawing {
	const struct lane *lane;
	size_t width;      /* how many columns are merged into one */
	uint32_t scale_ms; /* the duration that gets the highest bar */
};

/* Returns the height of a layer in the merged column at `x`, or -1 if it has no mark there. */
static int height_at(const struct drawing *drawing, const struct layer *layer, size_t x)
{
	uint64_t longest_ms = 0;
	unsigned marks = 0;

	for (size_t i = x; i < x + drawing->width; i++) {
		marks |= drawing->lane->marks[i];
		longest_ms = MAX(longest_ms, drawing->lane->longest_ms[i]);
	}
	if (!(marks & 1U << layer->mark))
		return -1;
	if (layer->shape != SCALED_BAR)
		return layer->height;
	return BAR_LEAST +
		(int)((longest_ms * (BAR_MOST - BAR_LEAST) + drawing->scale_ms / 2) /
			drawing->scale_ms);
}

/* Writes the SVG path of one layer. Adjacent columns that look the same share one shape. */
static void path_write(
	char path[PATH_TEXT], const struct drawing *drawing, const struct layer *layer)
{
	*path = '\0';
	for (size_t x = 0, end; x < LANE_COLUMNS; x = end) {
		const int height = height_at(drawing, layer, x);

		end = x + drawing->width;
		while (end < LANE_COLUMNS && height_at(drawing, layer, end) == height)
			end += drawing->width;
		if (height >= 0 && layer->shape == LINE)
			path += sprintf(path, "M%zu %dh%zu", x, layer->y, end - x);
		else if (height >= 0 && layer->shape == DOT)
			path += sprintf(path, "M%g %dh0", (double)(x + end) / 2, layer->y);
		else if (height >= 0)
			path += sprintf(
				path, "M%zu %dv-%dh%zuv%dz", x, layer->y, height, end - x, height);
	}
}

/* Prints the SVG paths of a lane. Returns the number of bytes printed. */
static size_t paths_put(struct markup *markup, const struct drawing *drawing)
{
	const size_t before = markup->size;
	char path[PATH_TEXT];
	unsigned marks = 0;

	assert(LANE_COLUMNS % drawing->width == 0);
	for (size_t i = 0; i < LANE_COLUMNS; i++)
		marks |= drawing->lane->marks[i];
	for (size_t i = 0; i < sizeof(layers) / sizeof(*layers); i++) {
		if (!(marks & 1U << layers[i].mark))
			continue;
		path_write(path, drawing, &layers[i]);
		MARKUP(markup, "path", {"class", layers[i].style}, {"path", path});
	}
	return markup->size - before;
}

/* Returns the lane's drawing with the highest resolution whose SVG fits into `bytes`. If none fits, all columns are
 * merged into one. */
static struct drawing drawing_fit(const struct lane *lane, size_t bytes)
{
	static const size_t widths[] = {1, 2, 4, 8, 16, 24, 48, 144};
	struct drawing drawing = {.lane = lane, .scale_ms = SCALE_LEAST_MS};
	struct markup counter = {0};

	for (size_t i = 0; i < LANE_COLUMNS; i++)
		drawing.scale_ms = MAX(drawing.scale_ms, lane->longest_ms[i]);
	for (size_t i = 0; bytes > 0 && i < sizeof(widths) / sizeof(*widths); i++) {
		drawing.width = widths[i];
		if (paths_put(&counter, &drawing) <= bytes)
			return drawing;
	}
	drawing.width = LANE_COLUMNS;
	return drawing;
}

/* Writes a summary of a lane's events, such as "12 ok, 1 failed". */
static void summary_spell(char out[NOTE_TEXT], const struct lane *lane)
{
	static const char *const words[MARKS] = {[MARK_HELD] = "running",
		[MARK_UNTOLD] = "without outcome",
		[MARK_OK] = "ok",
		[MARK_FAILED] = "failed",
		[MARK_WAIT] = "waited",
		[MARK_REFUSED] = "refused"};

	*out = '\0';
	for (size_t i = 0; i < MARKS; i++)
		if (lane->counts[i] > 0)
			text_append(out, NOTE_TEXT, "%s%" PRIu64 " %s", *out ? ", " : "",
				lane->counts[i], words[i]);
	if (!*out)
		strcpy(out, "no runs");
}

static void notes_put(struct markup *markup, const struct lane *lane)
{
	const struct runner *blocker = &lane->blocker;
	char time[CELL_TEXT], usual[CELL_TEXT];
	int64_t now_ms, usual_ms;

	if (lane_is_slower(lane, &now_ms, &usual_ms)) {
		cell_duration(time, now_ms);
		cell_duration(usual, usual_ms);
		MARKUP(markup, "slower", {"time", time}, {"usual", usual});
	}
	if (!blocker->token)
		return;
	cell_duration(time, lane->blocked_ms);
	MARKUP(markup, lane->blocked_ms > 0 ? "waited" : "refused", {"time", time},
		{"who", label_who(blocker->owner, blocker->uid).text}, {"group", blocker->group});
}

static void lane_put(struct markup *markup, const struct lane *lane, size_t bytes)
{
	const struct drawing drawing = drawing_fit(lane, bytes);
	char summary[NOTE_TEXT];

	summary_spell(summary, lane);
	MARKUP(markup, "lane", {"summary", summary});
	paths_put(markup, &drawing);
	markup_put(markup, "lane-end", NULL);
}

/* Returns true if the page's row for a job should show the text of the column NOW of the `lokt jobs` table. A job in
 * trouble has that text on its card instead. */
static bool row_has_news(const struct job_row *row)
{
	const bool used = row->lock->holders || row->lock->waiters;

	if (row->trouble)
		return false;
	return used || row->freeze || row->acked || row->verdict == VERDICT_FAILED;
}

/* Returns the class of a row in style.css. */
static const char *row_class(const struct job_row *row)
{
	if (row->acked)
		return "acked";
	return job_row_is_stopped(row) ? "stopped" : verdict_word(row->verdict);
}

/* Prints one job's row of the table, without a timeline if `lane` is NULL. */
static void row_put(struct markup *markup, const struct job_row *row, size_t index,
	const struct lane *lane, size_t lane_bytes)
{
	const void *mark = str_mark();
	const struct job_words words = job_words_of(row);

	MARKUP(markup, row->trouble ? "trouble-row" : "row", {"index", numeral_of(index).text},
		{"health", row_class(row)}, {"title", words.title}, {"state", words.state},
		{"last_ok", words.last_ok});
	if (lane)
		lane_put(markup, lane, lane_bytes);
	markup_put(markup, "notes", NULL);
	if (row_has_news(row))
		MARKUP(markup, "now", {"now", words.now});
	if (lane)
		notes_put(markup, lane);
	markup_put(markup, "row-end", NULL);
	str_release(mark);
}

static void heading_put(struct markup *markup, const struct lanes *lanes)
{
	if (!lanes) {
		markup_put(markup, "heading-end", NULL);
		return;
	}
	markup_put(markup, "axis", NULL);
	ticks_put(markup, "tick", lanes->from_ms, lanes->to_ms);
	markup_put(markup, "axis-end", NULL);
	markup_put(markup, "heading-end", NULL);
	markup_put(markup, "grid", NULL);
	ticks_put(markup, "grid-line", lanes->from_ms, lanes->to_ms);
	markup_put(markup, "grid-end", NULL);
}

static void legend_put(struct markup *markup, const struct lanes *lanes)
{
	const int64_t complete_ms = lanes->query.coverage.complete_ms;
	char time[MOMENT_TEXT];

	moment_spell(time, lanes->from_ms);
	MARKUP(markup, "legend", {"since", time});
	moment_spell(time, complete_ms);
	if (complete_ms > lanes->from_ms)
		MARKUP(markup, "coverage", {"since", time});
}

void chart_put(struct markup *markup, const struct job_rows *rows, const struct lanes *lanes,
	size_t lane_bytes)
{
	markup_put(markup, "table", NULL);
	heading_put(markup, lanes);
	for (size_t i = 0; i < rows->count; i++) {
		const struct job_row *row = &rows->all[i];

		row_put(markup, row, i, lanes ? lanes_find(lanes, row->name) : NULL, lane_bytes);
	}
	markup_put(markup, "rows-end", NULL);
	if (lanes)
		legend_put(markup, lanes);
	markup_put(markup, "table-end", NULL);
}
