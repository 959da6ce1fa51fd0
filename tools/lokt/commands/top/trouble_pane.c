/* See trouble_pane.h. */
#include "trouble_pane.h"

#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "base/output.h"
#include "base/statusline.h"
#include "base/table.h"
#include "commands/jobs/words.h"
#include "page.h"
#include "screen.h"
#include "top.h"

#define GAP 2

enum { PANE_JOB, PANE_STATE, PANE_NOW, PANE_COLUMNS };

static const struct column columns[PANE_COLUMNS] = {[PANE_NOW] = {.rank = 1, .cut = 16}};

int trouble_pane_lines(const struct top *top, int room)
{
	const int names = 1 + (int)MIN(MAX(top->rows.count, 1), (size_t)MAX(room, 0));
	const int most = MAX(room / 2, room - names);
	const int wanted = 1 + (int)top->trouble.rows.count;

	return wanted == 1 || most < 2 ? 0 : MIN(wanted, most);
}

static void widths_find(size_t widths[PANE_COLUMNS], const struct job_rows *rows, size_t count)
{
	for (size_t i = 0; i < count; i++) {
		const struct job_words words = job_words_of(&rows->all[i]);

		widths[PANE_JOB] = MAX(widths[PANE_JOB], text_width(words.title));
		widths[PANE_STATE] = MAX(widths[PANE_STATE], text_width(words.state));
		widths[PANE_NOW] = MAX(widths[PANE_NOW], text_width(words.now));
	}
	columns_fit(columns, PANE_COLUMNS, widths, (size_t)COLS, GAP);
}

static void row_draw(const struct job_row *row, const size_t widths[PANE_COLUMNS], int y)
{
	const struct job_words words = job_words_of(row);
	const char *const texts[PANE_COLUMNS] = {words.title, words.state, words.now};
	char text[TOP_TEXT];
	int x = 0;

	for (size_t i = 0; i < PANE_COLUMNS && widths[i] > 0; i++) {
		snprintf(text, sizeof(text), "%s", texts[i]);
		column_cut(&columns[i], text, widths[i]);
		text_draw(y, x, (int)widths[i], i == PANE_STATE ? screen_tint(TINT_BAD) : A_NORMAL,
			text);
		x += (int)widths[i] + GAP;
	}
}

void trouble_pane_draw(const struct top *top, int y, int lines)
{
	const struct job_rows *rows = &top->trouble.rows;
	const size_t shown = (size_t)lines - 1;
	size_t widths[PANE_COLUMNS] = {0};
	char title[TOP_TEXT] = " jobs in trouble";

	text_append(title, sizeof(title), "; see: %s why %s ", advice_lokt(), rows->all->name);
	if (shown < rows->count)
		text_append(title, sizeof(title), "(%zu more: lokt jobs --trouble) ",
			rows->count - shown);
	rule_draw(y, title);
	widths_find(widths, rows, shown);
	for (size_t i = 0; i < shown; i++)
		row_draw(&rows->all[i], widths, y + 1 + (int)i);
}
