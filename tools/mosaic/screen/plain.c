/* See plain.h. */
#include "mosaic/screen/plain.h"

#include <inttypes.h>
#include <langinfo.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "base/duration.h"
#include "mosaic/mosaic.h"
#include "mosaic/run.h"
#include "mosaic/screen/depth.h"
#include "mosaic/screen/grid.h"
#include "mosaic/screen/layout.h"
#include "mosaic/screen/tiles.h"

#define COLUMNS 80

/* "12.3 ms" of microseconds. */
static void wait_spell(char out[DURATION_TEXT], uint64_t us)
{
	if (us < 10000)
		snprintf(out, DURATION_TEXT, "%" PRIu64 ".%" PRIu64 " ms", us / 1000,
			us % 1000 / 100);
	else
		duration_spell(out, (int64_t)(us / 1000));
}

static void lock_print(const struct reports *reports, const struct watch *watch)
{
	char p50[DURATION_TEXT], p95[DURATION_TEXT], left[DURATION_TEXT];

	wait_spell(p50, reports_percentile(reports, 50));
	wait_spell(p95, reports_percentile(reports, 95));
	printf(", wait p50 %s p95 %s, %" PRIu64 " timeouts", p50, p95,
		reports->counts[REPORT_TIMEOUT] + reports->counts[REPORT_IMPATIENT]);
	if (watch->held)
		printf(", held by %s (pid %d)", watch->owner, (int)watch->pid);
	else
		printf(", free");
	duration_spell(left, watch_left_ms(watch, watch->thaw_ms));
	if (watch->frozen)
		printf(", FROZEN by %s, thaws in %s", watch->freezer, left);
}

void plain_line(const struct run *run)
{
	const struct board *board = &run->board;
	int64_t eta = board_eta_ms(board);
	char time[DURATION_TEXT] = "unknown";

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
		printf(", BROKEN: %" PRIu64 " painted twice, %" PRIu64 " out of the chain",
			board->repeated, board->unchained + board->unreadable);
	if (run->reports.error)
		printf(", last error: %s", report_reason(run->reports.error));
	putchar('\n');
	fflush(stdout);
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
		depth >= DEPTH_MANY && strcmp(nl_langinfo(CODESET), "UTF-8") == 0);
	tiles_open(&tiles, run->mosaic, &run->board);
	tiles_pull(&tiles, false);
	depth_begin(term);
	cells_print(&tiles, &layout, depth);
	depth_end();
	tiles_close(&tiles);
	fflush(stdout);
}
