/* See plain.h. */
#include "mosaic/screen/plain.h"

#include <inttypes.h>
#include <langinfo.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "base/duration.h"
#include "base/str.h"
#include "mosaic/amount.h"
#include "mosaic/mosaic.h"
#include "mosaic/run.h"
#include "mosaic/screen/depth.h"
#include "mosaic/screen/grid.h"
#include "mosaic/screen/layout.h"
#include "mosaic/screen/tiles.h"

#define COLUMNS 80
#define TEXT_ROWS 22    /* rows to keep free below the picture, for the summary and the verdict */
#define PICTURE_ROWS 12 /* rows that the picture gets on any terminal */

static void lock_print(const struct reports *reports, const struct watch *watch)
{
	const uint64_t timeouts =
		reports->counts[REPORT_TIMEOUT] + reports->counts[REPORT_IMPATIENT];
	char left[DURATION_TEXT];

	printf(", wait median %s p95 %s, %s%s", amount_waited(reports_percentile(reports, 50)),
		amount_waited(reports_percentile(reports, 95)), amount_of(timeouts, "timeout"),
		timeouts ? " (expected, retried)" : "");
	if (watch->held)
		printf(", held by %s (pid %d)", watch->owner, (int)watch->pid);
	else
		printf(", no holder");
	duration_spell(left, watch_left_ms(watch, watch->thaw_ms));
	if (watch->frozen)
		printf(", FROZEN by %s, %s left", watch->freezer, left);
}

void plain_line(const struct run *run)
{
	const struct board *board = &run->board;
	int64_t eta = board_eta_ms(board);
	char time[DURATION_TEXT] = "unknown";
	const void *mark = str_mark();

	if (board->done == board->total)
		snprintf(time, sizeof(time), "done");
	else if (eta >= 0)
		duration_spell(time, (eta + 999) / 1000 * 1000);
	printf("%" PRIu64 "/%" PRIu64 " tiles (%u %%), %.1f/s, ETA %s", board->done, board->total,
		board_percent(board), board_rate(board, 1), time);
	if (mosaic_locked(run->mosaic))
		lock_print(&run->reports, &run->watch);
	for (size_t i = 0; i < board->hosts->count; i++) {
		printf(", %s: %" PRIu64, board->hosts->all[i].name, board->by_host[i]);
		if (!run->watch.serving[i])
			printf(" (%s)", run->watch.states[i]);
	}
	if (board_damaged(board))
		printf(", BROKEN: %s, %s", amount_of(board->repeated, "duplicate"),
			amount_of(board->unchained + board->unreadable, "broken link"));
	if (run->reports.error)
		printf(", last error: %s", report_reason(run->reports.error));
	putchar('\n');
	fflush(stdout);
	str_release(mark);
}

/* ---- the picture ---- */

/* The cells are printed one after the other, without ncurses. */
static void cells_print(const struct tiles *tiles, const struct layout *layout, enum depth depth)
{
	for (int y = 0; y < layout->picture.high; y++) {
		for (int x = 0; x < layout->picture.wide; x++) {
			struct cell cell = cell_find(
				tiles, layout, depth != DEPTH_NONE, (uint64_t)x, (uint64_t)y);

			depth_set(depth, cell.fore_set ? cell.fore : NULL,
				cell.back_set ? cell.back : NULL);
			printf("%lc", (wint_t)cell.c);
		}
		depth_set(depth, NULL, NULL);
		putchar('\n');
	}
}

void plain_picture(const struct run *run)
{
	char term[DEPTH_TERM];
	enum depth depth = depth_find(term);
	struct winsize size = {0};
	struct layout layout;
	struct tiles tiles;

	if (!isatty(STDOUT_FILENO) || !*term || strcmp(term, "dumb") == 0)
		return;
	if (ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) < 0 || size.ws_col == 0)
		size.ws_col = COLUMNS;
	layout_picture(&layout, run->mosaic->gx, run->mosaic->gy, size.ws_col,
		size.ws_row > TEXT_ROWS + PICTURE_ROWS ? size.ws_row - TEXT_ROWS : PICTURE_ROWS,
		depth >= DEPTH_MANY && strcmp(nl_langinfo(CODESET), "UTF-8") == 0);
	tiles_open(&tiles, run->mosaic, &run->board);
	tiles_pull(&tiles, false);
	depth_begin(term);
	cells_print(&tiles, &layout, depth);
	depth_end();
	tiles_close(&tiles);
	fflush(stdout);
}
