/* See screen.h. */
#include "screen.h"

#include <inttypes.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/duration.h"
#include "base/moment.h"
#include "base/output.h"
#include "base/statusline.h"
#include "client/view/view.h"
#include "grid.h"
#include "page.h"
#include "top.h"
#include "trouble_pane.h"

#define EVENTS_FROM 16 /* lines of a screen that has room for events */
#define SILENT_MS 3000 /* a mount that says nothing for so long does not answer */

static SCREEN *screen;
static bool coloured;

attr_t screen_tint(enum tint which)
{
	if (coloured)
		return (attr_t)COLOR_PAIR((int)which);
	return which == TINT_BAD ? A_BOLD : A_NORMAL;
}

static void colours_start(void)
{
	static const short colours[TINTS] = {
		[TINT_WAIT] = COLOR_YELLOW,
		[TINT_FROZEN] = COLOR_CYAN,
		[TINT_BAD] = COLOR_RED,
		[TINT_GOOD] = COLOR_GREEN,
	};

	coloured = has_colors() && output_colour(stdout) && start_color() == OK;
	if (!coloured)
		return;
	short back = use_default_colors() == OK ? -1 : COLOR_BLACK;

	for (short i = 1; i < TINTS; i++)
		init_pair(i, colours[i], back);
}

bool screen_start(void)
{
	const char *term = getenv("TERM");

	if (!isatty(STDOUT_FILENO) || !term || strcmp(term, "dumb") == 0)
		return false;
	screen = newterm(NULL, stdout, stdin);
#ifdef LOKT_TERMINFO /* a small image describes no terminal, so the static program brings xterm */
	if (!screen && setenv("TERMINFO", LOKT_TERMINFO, 1) == 0)
		screen = newterm("xterm", stdout, stdin);
#endif
	if (!screen)
		return false;
	colours_start();
	cbreak();
	noecho();
	curs_set(0);
	keypad(stdscr, TRUE);
	nodelay(stdscr, TRUE);
	set_escdelay(50);
	return true;
}

void screen_stop(void)
{
	if (!screen)
		return;
	endwin();
	delscreen(screen);
	screen = NULL;
}

/* ---- the first line ---- */

static void health_add(struct statusline *bar, const struct top *top)
{
	int64_t silent = monotonic_ms() - top->heard_ms;
	const struct cluster_view *cluster = top->rows.status ? top->rows.status->cluster : NULL;
	char text[DURATION_TEXT];

	if (top->paused) {
		statusline_add(bar, 0, A_REVERSE, "", " PAUSED ");
	} else if (silent > SILENT_MS) {
		duration_abridge(text, sizeof(text), silent / 1000 * 1000);
		statusline_add(bar, 0, screen_tint(TINT_BAD), "", "NO ANSWER FOR %s", text);
	}
	duration_abridge(text, sizeof(text), cluster ? cluster->age_ms : 0);
	if (cluster && !cluster->serving)
		statusline_add(
			bar, 0, screen_tint(TINT_BAD), "", "NOT SERVING, STATE %s OLD", text);
	else if (cluster)
		statusline_add(bar, 5, screen_tint(TINT_GOOD), "", "cluster %s", cluster->name);
	else if (top->writable == 0)
		statusline_add(bar, 0, screen_tint(TINT_BAD), "", "LOG NOT WRITABLE");
	else if (top->writable > 0)
		statusline_add(bar, 5, screen_tint(TINT_GOOD), "", "log ok");
}

static void frozen_add(struct statusline *bar, const struct rows *rows)
{
	char left[DURATION_TEXT];

	duration_abridge(left, sizeof(left), rows->frozen_all ? rows->frozen_all->left_ms : -1);
	if (rows->frozen_all)
		statusline_add(bar, 0, screen_tint(TINT_FROZEN), "", "ALL FROZEN for %s", left);
	else
		statusline_add(bar, 1, rows->frozen ? screen_tint(TINT_FROZEN) : A_NORMAL, "",
			"frozen %zu", rows->frozen);
	duration_abridge(
		left, sizeof(left), rows->frozen_prefix ? rows->frozen_prefix->left_ms : -1);
	if (rows->frozen_prefix)
		statusline_add(bar, 1, screen_tint(TINT_FROZEN), "", "%s FROZEN for %s",
			rows->frozen_prefix->name, left);
}

static void summary_draw(const struct top *top)
{
	const struct rows *rows = &top->rows;
	const struct mount_view *status = rows->status;
	const int64_t restarts = status ? status->daemon.restarts : 0;
	struct statusline bar = {0};
	char up[DURATION_TEXT];

	duration_abridge(up, sizeof(up), moment_age_ms(status ? status->daemon.started_ts : ""));
	statusline_add(&bar, 6, A_BOLD, "", "lokt top");
	statusline_add(&bar, 3, A_NORMAL, "", "%.64s", status ? status->host : "");
	statusline_add(&bar, 7, A_DIM, "", "up %s", up);
	if (restarts > 0)
		statusline_add(&bar, 8, A_DIM, "", "%" PRId64 " restart%s", restarts,
			restarts == 1 ? "" : "s");
	statusline_add(&bar, 1, A_NORMAL, "", "held %zu", rows->held);
	statusline_add(&bar, 1, rows->waiting ? screen_tint(TINT_WAIT) : A_NORMAL, "",
		"waiting %zu", rows->waiting);
	frozen_add(&bar, rows);
	if (top->trouble.rows.count > 0)
		statusline_add(
			&bar, 0, screen_tint(TINT_BAD), "", "trouble %zu", top->trouble.rows.count);
	if (top->rate >= 0)
		statusline_add(&bar, 2, A_NORMAL, "", "%.*f grants/s",
			top->rate < 10 && top->rate > 0, top->rate);
	if (*top->filter)
		statusline_add(&bar, 4, screen_tint(TINT_WAIT), "", "filter '%s': %zu of %zu",
			top->filter, rows->count, rows->names);
	health_add(&bar, top);
	statusline_draw(&bar, 0, 0, COLS);
}

/* ---- the last line ---- */

static void keys_draw(const struct top *top, int y)
{
	struct statusline bar = {0};

	if (top->page == PAGE_NAMES) {
		statusline_add(&bar, 6, A_NORMAL, "Enter", "details");
		statusline_add(&bar, 4, A_NORMAL, "s", "sort");
		statusline_add(&bar, 5, A_NORMAL, "/", "filter");
	}
	if (top->page != PAGE_HELP) {
		statusline_add(&bar, 1, A_NORMAL, "b", "break");
		statusline_add(&bar, 2, A_NORMAL, "f", "freeze");
		statusline_add(&bar, 3, A_NORMAL, "u", "unfreeze");
		statusline_add(&bar, 7, A_NORMAL, "p", top->paused ? "continue" : "pause");
		statusline_add(&bar, 1, A_NORMAL, "?", "help");
	}
	statusline_add(&bar, 0, A_NORMAL, "q", top->page == PAGE_NAMES ? "quit" : "back");
	statusline_add(&bar, 8, A_NORMAL, "j k", top->page == PAGE_HELP ? "scroll" : "choose");
	statusline_draw(&bar, y, 0, COLS);
}

/* What is asked and typed, or said, on as many of the last lines as it takes. */
static void talk_draw(const struct top *top)
{
	bool asked = top->ask != ASK_NOTHING;
	char text[TOP_TEXT + TOP_FILTER];

	snprintf(text, sizeof(text), "%s%s", asked ? top->question : top->message,
		asked ? top->answer : "");
	text_draw_last(A_BOLD, text, asked);
}

void screen_draw(struct top *top)
{
	const bool names = top->page == PAGE_NAMES;
	const int body = LINES - 2, events = names && LINES >= EVENTS_FROM ? body / 3 + 1 : 0;
	const int trouble = names ? trouble_pane_lines(top, body - events) : 0;

	erase();
	if (body > 0)
		summary_draw(top);
	page_draw(top, 1, body - events - trouble);
	if (trouble > 0)
		trouble_pane_draw(top, 1 + body - events - trouble, trouble);
	if (events > 0)
		events_draw(top, 1 + body - events, events);
	if (top->ask != ASK_NOTHING || top->message_ms > monotonic_ms())
		talk_draw(top);
	else
		keys_draw(top, LINES - 1);
	refresh();
}
