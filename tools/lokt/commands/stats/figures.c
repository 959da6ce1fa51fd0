/* Prints the table of `lokt stats`. See report.h. Columns are one blank apart. Some, such as MAX, have an extra character
 * at their right. In MAX that character is '+' if the longest wait or hold has not ended yet. */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "base/output.h"
#include "base/prose.h"
#include "base/statusline.h"
#include "base/table.h"
#include "cell.h"
#include "report.h"

#define OTHERS "(others)"
#define DASHES "----"

enum figure {
	NAME,
	GRANTS,
	REFUSED,
	FAILED,
	WAIT_P50,
	WAIT_P95,
	WAIT_MAX,
	HOLD_P50,
	HOLD_P95,
	HOLD_MAX,
	AGO,
	OUTCOME,
	FIGURES
};

static const struct column columns[FIGURES] = {
	[NAME] = {.head = "NAME"},
	[GRANTS] = {.head = "GRANTS", .rank = 2},
	[REFUSED] = {.head = "REFUSED", .rank = 5},
	[FAILED] = {.head = "FAILED ", .rank = 1},
	[WAIT_P50] = {.head = " P50", .rank = 7},
	[WAIT_P95] = {.head = " P95", .rank = 8},
	[WAIT_MAX] = {.head = " MAX ", .rank = 3},
	[HOLD_P50] = {.head = " P50", .rank = 6},
	[HOLD_P95] = {.head = " P95", .rank = 9},
	[HOLD_MAX] = {.head = " MAX ", .rank = 4},
	[AGO] = {.head = " AGO"},
	[OUTCOME] = {.head = "OUTCOME"},
};

struct row {
	char name[SPELLING_ROOM];
	char text[FIGURES][MAX(CELL_TEXT, RUN_WORD)]; /* from GRANTS on */
	const struct run *last;
	bool open; /* true if a MAX cell ends in '+' */
};

/* Writes the P50, P95 and MAX of `histogram` into the three cells from `first` on. MAX gets a '+' if the longest wait
 * or hold has not ended yet. */
static void histogram_write(struct row *row, enum figure first, const struct histogram *histogram)
{
	static const unsigned percents[] = {50, 95, 100};
	const bool open =
		histogram->open && histogram->oldest_ms >= histogram_percentile(histogram, 100);

	for (size_t i = 0; i < sizeof(percents) / sizeof(percents[0]); i++) {
		int64_t ms = histogram->count
			? (int64_t)histogram_percentile(histogram, percents[i])
			: -1;

		if (open && percents[i] == 100)
			ms = (int64_t)histogram->oldest_ms;
		cell_duration(row->text[first + i], ms);
	}
	text_append(row->text[first + 2], CELL_TEXT, open ? "+" : " ");
	row->open |= open;
}

/* Fills `row` with the texts for the tally's row `number`. The number after the tally's last row stands for "(others)",
 * the sum of the locks that have no row of their own. */
static void row_write(struct row *row, const struct stats_query *query, size_t number)
{
	const struct tally *tally = &query->tally;
	const bool named = number < tally->count;
	const struct figures *figures = named ? &tally->rows[number]->figures : &tally->others;
	const struct run *last = &figures->last;

	*row = (struct row){.last = last, .text[OUTCOME] = "-"};
	snprintf(row->name, sizeof(row->name), "%s", named ? tally->rows[number]->name : OTHERS);
	snprintf(row->text[GRANTS], CELL_TEXT, "%" PRIu64, figures->grants);
	snprintf(row->text[REFUSED], CELL_TEXT, "%" PRIu64, figures->refusals);
	snprintf(row->text[FAILED], CELL_TEXT, "%" PRIu64 " ", figures->failed);
	histogram_write(row, WAIT_P50, &figures->all_waits);
	histogram_write(row, HOLD_P50, &figures->hold);
	cell_duration(row->text[AGO], last->token ? MAX(query->now_ms - last->at_ms, 0) : -1);
	if (last->token)
		run_outcome(row->text[OUTCOME], last);
}

static size_t rows_count(const struct stats_query *query)
{
	return query->tally.count + query->tally.overflowed;
}

static void widths_want(size_t widths[FIGURES], const struct stats_query *query)
{
	struct row row;

	for (size_t i = 0; i < FIGURES; i++)
		widths[i] = strlen(columns[i].head);
	for (size_t number = 0; number < rows_count(query); number++) {
		row_write(&row, query, number);
		for (size_t i = 0; i < FIGURES; i++)
			widths[i] = MAX(widths[i], text_width(i == NAME ? row.name : row.text[i]));
	}
}

/* Returns the width of the columns from `first` to `last`, with a blank behind each that is shown. */
static size_t span_width(const size_t widths[FIGURES], enum figure first, enum figure last)
{
	size_t width = 0;

	for (size_t i = first; i <= last; i++)
		width += widths[i] > 0 ? widths[i] + 1 : 0;
	return width;
}

/* Narrows the NAME column so that the table fits into `room` screen columns, but not below the width of its heading. */
static void names_narrow(size_t widths[FIGURES], size_t room)
{
	const size_t figures = span_width(widths, GRANTS, OUTCOME);

	widths[NAME] = MIN(widths[NAME], room > figures ? room - figures : 0);
	widths[NAME] = MAX(widths[NAME], strlen(columns[NAME].head));
}

/* Prints a title of four letters over a group of columns, such as "---- WAIT ----". */
static void title_print(const char *title, size_t span)
{
	const int side = ((int)span - 2 - (int)strlen(title)) / 2, dashes = MAX(side - 1, 0);

	if (span > 0 && side == 0)
		printf("%-*s", (int)span, title);
	else if (span > 0)
		printf("%.*s %s %-*.*s", dashes, DASHES, title,
			(int)span - dashes - 2 - (int)strlen(title), dashes, DASHES);
}

static void heads_print(const size_t widths[FIGURES])
{
	printf("%*s", (int)span_width(widths, NAME, FAILED), "");
	title_print("WAIT", span_width(widths, WAIT_P50, WAIT_MAX));
	title_print("HOLD", span_width(widths, HOLD_P50, HOLD_MAX));
	puts("- LAST RUN -");
	cell_print(columns[NAME].head, (int)widths[NAME]);
	for (size_t i = GRANTS; i < OUTCOME; i++)
		if (widths[i] > 0)
			printf(" %*s", (int)widths[i], columns[i].head);
	printf(" %s\n", columns[OUTCOME].head);
}

static void row_print(const size_t widths[FIGURES], const struct row *row)
{
	const bool apart = text_width(row->name) > widths[NAME];

	if (apart)
		puts(row->name);
	cell_print(apart ? "" : row->name, (int)widths[NAME]);
	for (size_t i = GRANTS; i < OUTCOME; i++)
		if (widths[i] > 0)
			printf(" %*s", (int)widths[i], row->text[i]);
	putchar(' ');
	cell_print_last(row->text[OUTCOME], (int)widths[OUTCOME], row->last);
}

void figures_print(const struct stats_query *query, int width)
{
	const bool fitted = output_width() > 0;
	size_t widths[FIGURES];
	bool open = false;
	struct row row;

	widths_want(widths, query);
	if (fitted)
		columns_fit(columns, FIGURES, widths, (size_t)width, 1);
	else
		names_narrow(widths, (size_t)width);
	heads_print(widths);
	for (size_t number = 0; number < rows_count(query); number++) {
		row_write(&row, query, number);
		if (fitted)
			column_cut(&columns[NAME], row.name, widths[NAME]);
		row_print(widths, &row);
		open |= row.open;
	}
	if (open && widths[WAIT_MAX] > 0)
		puts("+ has not ended yet");
	if (widths[HOLD_P95] == 0)
		prose("A wider terminal or a pipe has more columns.\n");
}
