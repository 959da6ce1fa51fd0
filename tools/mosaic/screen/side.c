/* See side.h. */
#include "mosaic/screen/side.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/duration.h"
#include "mosaic/colour.h"
#include "mosaic/mosaic.h"
#include "mosaic/run.h"
#include "mosaic/screen/layout.h"
#include "mosaic/screen/paint.h"
#include "base/statusline.h"

#define COUNT_MS 250
#define WIDE 60   /* columns from which the progress fits on one line */
#define HIGH 8    /* lines from which the progress may take two */
#define AIRY 14   /* lines from which there are a title and empty lines */
#define REST 16   /* columns of the text at its right end */
#define LABEL 10  /* columns of a label */
#define NUMBER 19 /* least columns of an entry with a number */
#define FACT 38   /* least columns of an entry with a fact or an event */

void side_count(struct side *side)
{
	int64_t now = monotonic_ms();

	if (side->counted_ms && now - side->counted_ms < COUNT_MS)
		return;
	side->counted_ms = now;
	side->eta_ms = board_eta_ms(&side->run->board);
	side->rate = board_rate(&side->run->board, 1);
	side->rate_long = board_rate(&side->run->board, 10);
	side->wait_half = reports_percentile(&side->run->reports, 50);
	side->wait_most = reports_percentile(&side->run->reports, 95);
}

/* Writes a remaining time, with tenths of a second while it is short: "8.2 s", "3 min 20 s". */
static void left_spell(char out[DURATION_TEXT], int64_t ms)
{
	if (ms < 60000)
		snprintf(out, DURATION_TEXT, "%d.%d s", (int)(ms / 1000), (int)(ms % 1000 / 100));
	else
		duration_spell(out, ms / 1000 * 1000);
}

int side_word(const struct side *side, char out[SIDE_WORD])
{
	char left[DURATION_TEXT];

	*out = '\0';
	if (side->run->watch.frozen) {
		left_spell(left, watch_left_ms(&side->run->watch, side->run->watch.thaw_ms));
		snprintf(out, SIDE_WORD, "FROZEN %s", left);
		return TINT_COLD;
	}
	if (!board_damaged(&side->run->board))
		return TINT_QUIET;
	snprintf(out, SIDE_WORD, "BROKEN");
	return TINT_BAD;
}

/* ---- progress ---- */

static void eta_spell(char out[SIDE_WORD], const struct side *side)
{
	char time[DURATION_TEXT];

	duration_spell(time, (side->eta_ms + 999) / 1000 * 1000);
	if (side->run->board.done == side->run->board.total)
		snprintf(out, SIDE_WORD, "done");
	else if (side->eta_ms < 0)
		snprintf(out, SIDE_WORD, "-");
	else
		snprintf(out, SIDE_WORD, "%s left", time);
}

static void bar_line(int y, int x, int wide, const struct board *board, enum tint tint)
{
	int full = wide > 0 ? (int)((uint64_t)wide * board->done / board->total) : 0;
	bool lines = MB_CUR_MAX > 1;

	for (int i = 0; i < wide; i++)
		text_draw(y, x + i, 1, paint_tint(i < full ? tint : TINT_QUIET),
			i < full ? (lines ? "━" : "=") : (lines ? "─" : "-"));
}

/* How far it is, on one line or two. */
static void progress_draw(const struct side *side, const struct box *box, int lines)
{
	const struct board *board = &side->run->board;
	char done[64], percent[16], rest[SIDE_WORD];
	enum tint tint = (enum tint)side_word(side, rest), bar = tint;
	int whole =
		snprintf(done, sizeof(done), "%" PRIu64 "/%" PRIu64, board->total, board->total);
	int y = box->y, x = box->x, end = x + box->wide;

	if (tint == TINT_QUIET) {
		eta_spell(rest, side);
		tint = TINT_PLAIN, bar = TINT_GOOD;
	}
	snprintf(done, sizeof(done), "%" PRIu64 "/%" PRIu64, board->done, board->total);
	snprintf(percent, sizeof(percent), "%3u %%", board_percent(board));
	if (whole + (int)(strlen(percent) + strlen(rest)) + 3 <= box->wide) {
		text_draw(y, x, box->wide, paint_tint(TINT_STRONG), done);
		x += whole + 1;
	}
	x += text_draw(y, x, end - x, A_NORMAL, percent) + 2;
	text_right(y, x, end - x, paint_tint(tint), rest);
	if (lines > 1)
		bar_line(y + 1, box->x, box->wide, board, bar);
	else
		bar_line(y, x, end - x - REST, board, bar);
}

/* ---- entries ---- */

/* Entries are placed side by side, in as many columns as fit. */
struct flow {
	struct box box; /* the remaining space, from this line on */
	int column;     /* of the next entry */
};

/* Ends the current line if it has an entry, and leaves `air` lines empty. */
static void flow_break(struct flow *flow, int air)
{
	int lines = (flow->column > 0) + air;

	flow->box.y += lines;
	flow->box.high -= lines;
	flow->column = 0;
}

static void entry_draw(struct flow *flow, int least, enum tint tint, const char *label,
	const char *right, const char *format, ...) __attribute__((format(printf, 6, 7)));

/* Draws a label, the text after it, and `right` at the right end, without its first words if it does not fit. If `right`
 * is NULL, the text itself is drawn there. */
static void entry_draw(struct flow *flow, int least, enum tint tint, const char *label,
	const char *right, const char *format, ...)
{
	const int columns = flow->box.wide < least ? 1 : flow->box.wide / least;
	const int gap = flow->box.wide / columns > least + 2 ? 4 : 2;
	const int wide = (flow->box.wide + gap) / columns - gap, y = flow->box.y;
	int x = flow->box.x + flow->column * (wide + gap), room = wide - LABEL;
	char text[160];
	va_list args;

	if (flow->box.high < 1)
		return;
	va_start(args, format);
	vsnprintf(text, sizeof(text), format, args);
	va_end(args);
	text_draw(y, x, LABEL - 1, paint_tint(TINT_QUIET), label);
	x += LABEL;
	if (right) {
		int used = text_draw(y, x, room, paint_tint(tint), text) + 1;

		x += used;
		room -= used;
	}
	right = right ? right : text;
	while ((int)text_width(right) > room && strchr(right, ' '))
		right = strchr(right, ' ') + 1;
	text_right(y, x, room, paint_tint(tint), right);
	if (++flow->column == columns)
		flow_break(flow, 0);
}

/* Draws a count that should be 0, in colour if it is not. */
static void count_draw(struct flow *flow, enum tint tint, const char *label, uint64_t count)
{
	entry_draw(flow, NUMBER, count ? tint : TINT_PLAIN, label, NULL, "%" PRIu64, count);
}

static void wait_draw(struct flow *flow, const char *label, uint64_t us)
{
	entry_draw(
		flow, NUMBER, TINT_PLAIN, label, NULL, "%.*f ms", us < 100000, (double)us / 1000);
}

static void figures_draw(const struct side *side, struct flow *flow)
{
	const struct run *run = side->run;
	const uint64_t *counts = run->reports.counts;

	entry_draw(flow, NUMBER, TINT_PLAIN, "rate 1 s", NULL, "%.1f /s", side->rate);
	entry_draw(flow, NUMBER, TINT_PLAIN, "10 s", NULL, "%.1f /s", side->rate_long);
	if (mosaic_locked(run->mosaic)) {
		wait_draw(flow, "wait p50", side->wait_half);
		wait_draw(flow, "p95", side->wait_most);
	}
	count_draw(flow, TINT_PLAIN, "workers", run->crew.alive);
	if (!mosaic_locked(run->mosaic))
		return;
	count_draw(flow, TINT_PLAIN, "waiting", run->watch.waiting);
	count_draw(flow, TINT_WAIT, "timeouts", counts[REPORT_TIMEOUT]);
	count_draw(flow, TINT_WAIT, "impatient", counts[REPORT_IMPATIENT]);
	count_draw(flow, TINT_BAD, "killed", run->crew.killed);
	count_draw(flow, TINT_GOOD, "recovered", counts[REPORT_RECOVERED]);
	count_draw(flow, TINT_WAIT, "lost", counts[REPORT_LOST]);
	count_draw(flow, TINT_GOOD, "fenced", counts[REPORT_FENCED]);
}

/* Draws the holder of the lock, and whether the lock is frozen. */
static void lock_draw(const struct watch *watch, struct flow *flow)
{
	char time[DURATION_TEXT], right[DURATION_TEXT + 12] = "";

	left_spell(time, watch_left_ms(watch, watch->left_ms));
	if (watch->left_ms >= 0)
		snprintf(right, sizeof(right), "expires %s", time);
	if (watch->error)
		entry_draw(flow, FACT, TINT_BAD, "holder", "", "%s", strerror(watch->error));
	else if (watch->held)
		entry_draw(flow, FACT, TINT_PLAIN, "holder", right, "%s  pid %d", watch->owner,
			(int)watch->pid);
	else
		entry_draw(flow, FACT, TINT_QUIET, "holder", "", "nobody");
	left_spell(time, watch_left_ms(watch, watch->thaw_ms));
	snprintf(right, sizeof(right), "thaws %s", time);
	if (watch->frozen)
		entry_draw(flow, FACT, TINT_COLD, "frozen", right, "%s by %s",
			watch->frozen_all ? "all" : "yes", watch->freezer);
	else
		entry_draw(flow, FACT, TINT_QUIET, "frozen", "", "no");
}

/* Draws a line for each host of a cluster: its colour, name, state and number of tiles. */
static void hosts_draw(const struct run *run, struct flow *flow)
{
	for (size_t i = 0; i < run->mosaic->hosts.count && flow->box.high > 0; i++) {
		const struct box line = flow->box;
		char tiles[24];

		snprintf(tiles, sizeof(tiles), "%" PRIu64, run->board.by_host[i]);
		entry_draw(flow, FACT, run->watch.serving[i] ? TINT_PLAIN : TINT_BAD, "host", tiles,
			"%.16s  %s", run->mosaic->hosts.all[i].name, run->watch.states[i]);
		if (paint_is_coloured() && line.wide > LABEL)
			paint_put(line.y, line.x + LABEL - 2, MB_CUR_MAX > 1 ? L'■' : L'#',
				A_NORMAL, colour_of_host(i), NULL);
		flow_break(flow, 0);
	}
}

/* Draws the facts about the run. `all`: includes the unimportant one. */
static void facts_draw(const struct run *run, struct flow *flow, bool all)
{
	const struct board *board = &run->board;

	if (board_damaged(board)) {
		entry_draw(flow, FACT, TINT_BAD, "BROKEN", "",
			"%" PRIu64 " twice, %" PRIu64 " out of chain", board->repeated,
			board->unchained + board->unreadable);
		entry_draw(flow, FACT, TINT_BAD, "", "", "first at tile %" PRIu64, board->first);
	}
	if (mosaic_locked(run->mosaic))
		lock_draw(&run->watch, flow);
	else
		entry_draw(flow, FACT, TINT_WAIT, "lock", "", "none (--mode nolock)");
	if (run->reports.error)
		entry_draw(
			flow, FACT, TINT_BAD, "error", "", "%s", report_reason(run->reports.error));
	if (all && !board_damaged(board))
		entry_draw(flow, FACT, TINT_QUIET, "chain", "", "whole, %" PRIu64 " lines",
			board->lines_read);
}

static enum tint happening_tint(const struct happening *event)
{
	static const struct {
		const char *kind;
		enum tint tint;
	} tints[] = {{"deny", TINT_WAIT}, {"freeze", TINT_COLD}, {"unfreeze", TINT_COLD},
		{"thaw", TINT_COLD}, {"renew", TINT_GOOD}};

	if (event->red)
		return TINT_BAD;
	for (size_t i = 0; i < sizeof(tints) / sizeof(*tints); i++)
		if (strcmp(event->kind, tints[i].kind) == 0)
			return tints[i].tint;
	return TINT_PLAIN;
}

static void events_draw(const struct watch *watch, struct flow *flow)
{
	for (int i = 0; i < WATCH_EVENTS && watch->last[i].count; i++) {
		const struct happening *event = &watch->last[i];
		char count[24] = "", pid[24] = "";

		if (event->count > 1)
			snprintf(count, sizeof(count), "%s%" PRIu64, MB_CUR_MAX > 1 ? "×" : "x",
				event->count);
		if (event->pid > 0)
			snprintf(pid, sizeof(pid), "pid %d", (int)event->pid);
		entry_draw(flow, FACT, happening_tint(event), event->time, pid, "%-17s %s",
			event->text, count);
	}
}

/* ---- all of it ---- */

static void title_draw(const struct side *side, const struct box *box)
{
	const struct mosaic *mosaic = side->run->mosaic;
	int used = text_draw(box->y, box->x, box->wide, paint_tint(TINT_STRONG), mosaic->name) + 2;
	char text[160];

	snprintf(text, sizeof(text), "%" PRIu64 "x%" PRIu64 " %s%s%s%s", mosaic->gx, mosaic->gy,
		order_word(mosaic->order), mosaic->two_phase ? ", two phases" : "",
		mosaic->mode == MODE_LOKT             ? ""
			: mosaic->mode == MODE_NOLOCK ? ", no lock"
						      : ", broken",
		mosaic->check_token ? ", tokens checked" : "");
	text_right(box->y, box->x + used, box->wide - used, paint_tint(TINT_QUIET), text);
}

/* Draws the most important parts when space is short: the facts, and a line of events. */
static void brief_draw(const struct run *run, struct flow *flow)
{
	struct flow line;

	facts_draw(run, flow, false);
	flow_break(flow, 0);
	line = *flow;
	line.box.high = flow->box.high > 0;
	events_draw(&run->watch, &line);
	flow_break(flow, run->watch.events > 0);
}

void side_draw(const struct side *side, const struct box *box)
{
	const int air = box->high >= AIRY, lines = box->wide >= WIDE || box->high < HIGH ? 1 : 2;
	struct flow flow = {.box = *box};

	for (int y = 0; y < box->high; y++)
		mvhline(box->y + y, box->x, ' ', box->wide);
	if (air)
		title_draw(side, box);
	flow_break(&flow, 2 * air);
	if (flow.box.high > 0)
		progress_draw(side, &flow.box, lines);
	flow_break(&flow, lines + air);
	hosts_draw(side->run, &flow);
	flow_break(&flow, air && side->run->mosaic->hosts.count);
	if (!air)
		brief_draw(side->run, &flow);
	figures_draw(side, &flow);
	flow_break(&flow, air);
	if (!air)
		return;
	facts_draw(side->run, &flow, true);
	flow_break(&flow, air);
	events_draw(&side->run->watch, &flow);
}
