/* See view.h. */
#include "mosaic/screen/view.h"

#include <locale.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "base/terminal.h"
#include "base/duration.h"
#include "base/str.h"
#include "mosaic/mosaic.h"
#include "mosaic/run.h"
#include "mosaic/screen/depth.h"
#include "mosaic/screen/help.h"
#include "mosaic/screen/paint.h"
#include "base/statusline.h"

/* A handler for SIGTSTP that is never called, since the demo reads that signal from a descriptor. Without a handler,
 * ncurses would ignore the signal while it draws, and the kernel would then discard a pending one. */
static void tstp_handle(int sig)
{
	(void)sig;
}

void view_open(struct view *view, struct run *run)
{
	char term[DEPTH_TERM];
	enum depth depth = depth_find(term);

	*view = (struct view){0};
	setlocale(LC_CTYPE, "");
	signal(SIGTSTP, tstp_handle);
	if (!isatty(STDOUT_FILENO) || !*term || strcmp(term, "dumb") == 0 ||
		!newterm(term, stdout, stdin))
		return;
	paint_start(depth);
	cbreak();
	noecho();
	curs_set(0);
	nodelay(stdscr, TRUE);
	keypad(stdscr, TRUE); /* so that a key like F1 is not read as several letters */
	typeahead(-1);        /* typing must not interrupt the drawing of a frame */
	set_escdelay(25);
	view->run = run;
	view->keys = isatty(STDIN_FILENO);
	view->sampled = run->mosaic->sample;
	view->side = (struct side){.run = run};
	tiles_open(&view->tiles, run->mosaic, &run->board);
}

void view_close(struct view *view)
{
	signal(SIGTSTP, SIG_DFL);
	if (!view->run)
		return;
	if (!isendwin())
		endwin();
	tiles_close(&view->tiles);
	grid_forget(&view->grid);
	view->run = NULL;
}

void view_suspend(struct view *view)
{
	if (view->run && !isendwin())
		endwin();
	view->drawn_ms = 0;
	raise(SIGSTOP);
}

/* Computes the layout for the terminal's current size. */
static void view_lay(struct view *view)
{
	const struct mosaic *mosaic = view->run->mosaic;

	view->rows = LINES;
	view->columns = COLS;
	layout_find(&view->layout, mosaic->gx, mosaic->gy, COLS, LINES, paint_has_halves());
	grid_forget(&view->grid);
	erase();
}

/* Adapts to the terminal's size, which may also have changed while the process was stopped. */
static void view_fit(struct view *view)
{
	struct winsize size = {0};

	if (ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) == 0 && size.ws_row && size.ws_col &&
		is_term_resized(size.ws_row, size.ws_col))
		resizeterm(size.ws_row, size.ws_col);
	if (paint_renew() || LINES != view->rows || COLS != view->columns)
		view_lay(view);
}

static void keys_draw(const struct view *view)
{
	const struct box *box = &view->layout.keys;
	const char *note = view->run->hooks.note;
	struct statusline bar = {0};

	if (box->high == 0)
		return;
	mvhline(box->y, 0, ' ', COLS);
	if (view->paused)
		statusline_add(&bar, 0, A_REVERSE, "", " PAUSED ");
	if (*note && (view->paused || !view->noted))
		statusline_add(&bar, 0, A_BOLD, "", "%s", note);
	if (view->keys) {
		if (mosaic_locked(view->run->mosaic)) {
			statusline_add(&bar, 1, A_NORMAL, "f", "freeze");
			statusline_add(&bar, 2, A_NORMAL, "u", "unfreeze");
			statusline_add(&bar, 3, A_NORMAL, "k", "kill holder");
		}
		statusline_add(&bar, 5, A_NORMAL, "p", view->paused ? "resume" : "pause");
		statusline_add(
			&bar, 6, A_NORMAL, "v", view->sampled ? "show ledger" : "show pixels");
		if (view->run->mosaic->hosts.count)
			statusline_add(&bar, 3, A_NORMAL, "h",
				view->tiles.by_host ? "show tiles" : "show hosts");
		statusline_add(&bar, 4, A_NORMAL, "?", "help");
		statusline_add(&bar, 0, A_NORMAL, "q", "quit");
	}
	statusline_draw(&bar, box->y, box->x, box->wide);
}

static void picture_draw(struct view *view)
{
	char word[SIDE_WORD], label[SIDE_WORD + 2] = "";
	int tint = side_word(&view->side, word);
	const void *mark = str_mark();

	side_count(&view->side);
	tiles_pull(&view->tiles, view->run->watch.frozen);
	grid_draw(&view->grid, &view->tiles, &view->layout);
	if (*word)
		snprintf(label, sizeof(label), " %s ", word);
	frame_draw(&view->layout, tint, label, view->sampled);
	view->noted = side_draw(&view->side, &view->layout.side);
	str_release(mark);
}

/* Counts the frame, and records the longest time between two frames. */
static void frame_count(struct view *view)
{
	struct run *run = view->run;
	int64_t now = monotonic_ms(), since = now - view->drawn_ms;

	if (view->drawn_ms && since > run->slowest_ms)
		run->slowest_ms = (uint32_t)since;
	view->drawn_ms = now;
	run->frames++;
}

void view_draw(struct view *view)
{
	if (isendwin())
		clearok(curscr, TRUE);
	view_fit(view);
	if (!view->paused || !view->grid.shown)
		picture_draw(view);
	keys_draw(view);
	if (view->help)
		help_draw(mosaic_locked(view->run->mosaic));
	move(LINES - 1, COLS - 1);
	refresh();
	frame_count(view);
}

/* Switches between showing the tiles in their own colours and in the colours of the hosts that painted them. */
static void hosts_toggle(struct view *view)
{
	view->tiles.by_host = !view->tiles.by_host;
	view->sampled = false;
	tiles_sample(&view->tiles, false);
}

char view_key(struct view *view)
{
	for (int key; view->keys && (key = getch()) != ERR;) {
		if (view->help && key != KEY_RESIZE) {
			view->help = false;
			view->rows = 0; /* so that the next frame computes its layout again */
			if (key != 'q')
				continue;
		}
		switch (key) {
		case 'f':
		case 'u':
		case 'k':
		case 'q': return (char)key;
		case 'p': view->paused = !view->paused; break;
		case 'v':
			view->tiles.by_host = false;
			view->sampled = !view->sampled;
			tiles_sample(&view->tiles, view->sampled);
			break;
		case 'h':
			if (!view->run->mosaic->hosts.count)
				return 'h';
			hosts_toggle(view);
			break;
		case '?': view->help = true; break;
		}
	}
	return 0;
}
