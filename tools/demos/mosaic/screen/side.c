/* See side.h. */
#include "mosaic/screen/side.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/duration.h"
#include "base/str.h"
#include "mosaic/amount.h"
#include "mosaic/colour.h"
#include "mosaic/mosaic.h"
#include "mosaic/run.h"
#include "mosaic/screen/flow.h"
#include "mosaic/screen/layout.h"
#include "mosaic/screen/lists.h"
#include "mosaic/screen/paint.h"
#include "base/statusline.h"

#define COUNT_MS 250
#define WIDE 60 /* columns from which the progress fits on one line */
#define HIGH 8  /* lines from which the progress may take two */
#define AIRY 14 /* lines from which there are a title and empty lines */
#define REST 16 /* columns for the text at its right end, at least */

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
		bar_line(y, x, end - x - MAX(REST, (int)strlen(rest) + 1), board, bar);
}

/* ---- entries ---- */

static const char *rate_text(double rate)
{
	return str("%.*f/s", rate < 10, rate);
}

/* Draws a count, unless it is 0. */
static void count_draw(
	struct flow *flow, const char *label, uint64_t count, const char *noun, const char *rest)
{
	if (count)
		flow_entry(flow, TINT_PLAIN, label, str("%s %s", amount_of(count, noun), rest), "");
}

static uint64_t timeouts_count(const struct run *run)
{
	return run->reports.counts[REPORT_TIMEOUT] + run->reports.counts[REPORT_IMPATIENT];
}

static void figures_draw(const struct side *side, struct flow *flow)
{
	const struct run *run = side->run;
	const uint64_t *counts = run->reports.counts, timeouts = timeouts_count(run);
	const size_t killed = run->crew.killed;

	flow_entry(flow, killed ? TINT_WAIT : TINT_PLAIN, "workers",
		str("%zu%s", run->crew.alive, str_if(killed, " (%zu killed)", killed)),
		str_if(mosaic_locked(run->mosaic), "%" PRIu64 " waiting", run->watch.waiting));
	flow_entry(flow, TINT_PLAIN, "tiles",
		str("%s now, %s over 10 s", rate_text(side->rate), rate_text(side->rate_long)), "");
	if (!mosaic_locked(run->mosaic))
		return;
	flow_entry(flow, TINT_PLAIN, "timeouts",
		timeouts ? str("%s (expected, retried)", amount_text(timeouts)) : "0", "");
	flow_entry(flow, TINT_PLAIN, "wait/try",
		str("median %s, p95 %s", amount_waited(side->wait_half),
			amount_waited(side->wait_most)),
		"");
	if (counts[REPORT_FROZEN])
		flow_entry(flow, TINT_QUIET, "", "without waits in a freeze", "");
	count_draw(flow, "impatient", counts[REPORT_IMPATIENT], "timeout",
		str("at %d ms", MOSAIC_IMPATIENT_MS));
	count_draw(flow, "recovered", counts[REPORT_RECOVERED], "tile", "repainted");
	count_draw(flow, "lost", counts[REPORT_LOST], "tile", "discarded");
	count_draw(flow, "fenced", counts[REPORT_FENCED], "old token", "refused");
}

/* Draws the holder of the lock, and whether the lock is frozen. */
static void lock_draw(const struct watch *watch, struct flow *flow)
{
	char time[DURATION_TEXT];

	left_spell(time, watch_left_ms(watch, watch->left_ms));
	if (watch->error)
		flow_entry(flow, TINT_BAD, "holder", report_reason(watch->error), "");
	else if (watch->held)
		flow_entry(flow, TINT_PLAIN, "holder",
			str("%s  pid %d", watch->owner, (int)watch->pid),
			str_if(watch->left_ms >= 0, "expires %s", time));
	else
		flow_entry(flow, TINT_QUIET, "holder", "nobody", "");
	left_spell(time, watch_left_ms(watch, watch->thaw_ms));
	if (watch->frozen)
		flow_entry(flow, TINT_COLD, "frozen",
			str("by %s%s, %s left", watch->freezer, watch->frozen_all ? " (@all)" : "",
				time),
			"");
	else
		flow_entry(flow, TINT_QUIET, "frozen", "no", "");
}

/* Draws a line for each host of a cluster: its colour, name, state and number of tiles. */
static void hosts_draw(const struct run *run, struct flow *flow)
{
	for (size_t i = 0; i < run->mosaic->hosts.count && flow->box.high > 0; i++) {
		const struct box line = flow->box;

		flow_entry(flow, run->watch.serving[i] ? TINT_PLAIN : TINT_BAD, "host",
			str("%.16s  %s", run->mosaic->hosts.all[i].name, run->watch.states[i]),
			str("%" PRIu64, run->board.by_host[i]));
		if (paint_is_coloured() && line.wide > FLOW_LABEL)
			paint_put(line.y, line.x + FLOW_LABEL - 2, MB_CUR_MAX > 1 ? L'■' : L'#',
				A_NORMAL, colour_of_host(i), NULL);
		flow_break(flow, 0);
	}
}

/* Draws the facts about the run. `all`: includes the unimportant one. */
static void facts_draw(const struct run *run, struct flow *flow, bool all)
{
	const struct board *board = &run->board;

	if (board_damaged(board)) {
		flow_entry(flow, TINT_BAD, "BROKEN", amount_of(board->repeated, "duplicate"), "");
		flow_entry(flow, TINT_BAD, "",
			amount_of(board->unchained + board->unreadable, "broken link"), "");
		flow_entry(flow, TINT_BAD, "", str("first at tile %" PRIu64, board->first), "");
	}
	if (mosaic_locked(run->mosaic))
		lock_draw(&run->watch, flow);
	else
		flow_entry(flow, TINT_WAIT, "lock", "none (--mode nolock)", "");
	if (run->reports.error)
		flow_entry(flow, TINT_BAD, "error", report_reason(run->reports.error), "");
	if (all && !board_damaged(board))
		flow_entry(flow, TINT_QUIET, "chain",
			str("intact, %s", amount_of(board->lines_read, "tile")), "");
}

/* Returns an explanation of what is on the screen, which fits on two lines. */
static const char *caption_text(const struct run *run)
{
	const uint64_t workers = run->mosaic->workers - run->crew.killed;

	if (!mosaic_locked(run->mosaic))
		return "Nobody takes the lock, so the workers overwrite each other.";
	if (run->watch.frozen)
		return "The lock is frozen, so the workers wait until the freeze ends.";
	if (run->mosaic->mode == MODE_BROKEN)
		return "The lock expires too soon, so two workers may think that they hold it.";
	if (workers < 2)
		return "One process takes the lock for each tile that it paints.";
	if (run->mosaic->two_phase)
		return str("%s processes take turns to claim tiles, then paint in parallel.",
			amount_text(workers));
	return str("%s processes take turns with one lock. Each turn paints a tile.",
		amount_text(workers));
}

/* ---- all of it ---- */

static void title_draw(const struct side *side, const struct box *box)
{
	const struct mosaic *mosaic = side->run->mosaic;
	int used = text_draw(box->y, box->x, box->wide, paint_tint(TINT_STRONG), mosaic->name) + 2;
	char text[160];

	snprintf(text, sizeof(text), "%" PRIu64 "x%" PRIu64 " %s%s%s%s", mosaic->gx, mosaic->gy,
		order_word(mosaic->order), mosaic->two_phase ? ", two-phase" : "",
		mosaic->mode == MODE_LOKT             ? ""
			: mosaic->mode == MODE_NOLOCK ? ", no lock"
						      : ", short TTL",
		mosaic->check_token ? ", tokens checked" : "");
	text_right(box->y, box->x + used, box->wide - used, paint_tint(TINT_QUIET), text);
}

/* Draws the most important parts when space is short. The last line has the answer to a key, or else the caption.
 * Returns false if there is no room for that line. */
static bool brief_draw(const struct side *side, struct flow *flow)
{
	const struct run *run = side->run;
	const bool room = flow->box.high >= 2;

	flow->box.high -= room;
	hosts_draw(run, flow);
	facts_draw(run, flow, false);
	figures_draw(side, flow);
	flow_break(flow, 0);
	flow->box.high += room;
	if (*run->hooks.note) {
		flow_sentence(flow, TINT_STRONG, flow->box.high, run->hooks.note);
		return room;
	}
	flow_sentence(flow, TINT_PLAIN, flow_columns(flow) > 1 ? 1 : 2, caption_text(run));
	lists_draw_events(&run->watch, flow, flow->box.high);
	return room;
}

/* Draws all parts, with empty lines between them. */
static void full_draw(const struct side *side, struct flow *flow)
{
	const struct run *run = side->run;
	const int lines = flow_columns(flow) > 1 ? 1 : 2;

	if (*run->hooks.note)
		flow_sentence(flow, TINT_STRONG, lines, run->hooks.note);
	else
		flow_sentence(flow, TINT_PLAIN, lines, caption_text(run));
	flow_break(flow, 1);
	hosts_draw(run, flow);
	facts_draw(run, flow, true);
	figures_draw(side, flow);
	flow_break(flow, 1);
	if (mosaic_locked(run->mosaic))
		lists_draw(&run->watch, flow);
}

bool side_draw(const struct side *side, const struct box *box)
{
	const int air = box->high >= AIRY, lines = box->wide >= WIDE || box->high < HIGH ? 1 : 2;
	struct flow flow = {.box = *box};

	for (int y = 0; y < box->high; y++)
		mvhline(box->y + y, box->x, ' ', box->wide);
	if (air)
		title_draw(side, box);
	flow_break(&flow, air);
	if (flow.box.high > 0)
		progress_draw(side, &flow.box, lines);
	flow_break(&flow, lines);
	if (!air)
		return brief_draw(side, &flow);
	full_draw(side, &flow);
	return true;
}
