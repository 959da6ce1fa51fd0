/* See table.h. */
#include "table.h"

#include <assert.h>
#include <inttypes.h>
#include <locale.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "output.h"
#include "prose.h"
#include "statusline.h"
#include "str.h"

#define GAP 2
#define OVERHANG_LEAST 20 /* a text up to this width stays in its row on any terminal */

/* ---- the widths ---- */

/* Returns the width of the columns that are shown, with their gaps. */
static size_t widths_sum(const size_t widths[], size_t count, size_t gap)
{
	size_t sum = 0;

	for (size_t i = 0; i < count; i++)
		if (widths[i] > 0)
			sum += widths[i] + (sum > 0 ? gap : 0);
	return sum;
}

/* Hides the column of the highest rank. Returns false if only those of rank 0 are left. */
static bool column_hide(const struct column *columns, size_t count, size_t widths[])
{
	size_t found = count;

	for (size_t i = 0; i < count; i++)
		if (widths[i] > 0 && columns[i].rank > (found < count ? columns[found].rank : 0))
			found = i;
	if (found < count)
		widths[found] = 0;
	return found < count;
}

/* Narrows the widest column by one. Returns false if there is nothing left to take. */
static bool widest_narrow(size_t widths[], size_t count)
{
	size_t widest = 0;

	for (size_t i = 1; i < count; i++)
		if (widths[i] > widths[widest])
			widest = i;
	if (widths[widest] <= 1)
		return false;
	widths[widest]--;
	return true;
}

/* Shares `spare` evenly among the shown columns that want more. */
static void widths_grow(size_t widths[], const size_t wanted[], size_t count, size_t spare)
{
	for (size_t before = 0; spare != before;) {
		before = spare;
		for (size_t i = 0; i < count && spare > 0; i++)
			if (widths[i] > 0 && widths[i] < wanted[i]) {
				widths[i]++;
				spare--;
			}
	}
}

void columns_fit(
	const struct column *columns, size_t count, size_t widths[], size_t room, size_t gap)
{
	size_t wanted[TABLE_COLUMNS];

	assert(count > 0 && count <= TABLE_COLUMNS);
	for (size_t i = 0; i < count; i++) {
		wanted[i] = widths[i];
		if (columns[i].cut > 0 && widths[i] > columns[i].cut)
			widths[i] = columns[i].cut;
	}
	while (widths_sum(widths, count, gap) > room)
		if (!column_hide(columns, count, widths) && !widest_narrow(widths, count))
			return;
	widths_grow(widths, wanted, count, room - widths_sum(widths, count, gap));
}

bool column_overhangs(const struct column *column, size_t width)
{
	if (column->leaves == 0 || width <= OVERHANG_LEAST)
		return false;
	const size_t room = output_width();

	return room > 0 && width + column->leaves > room;
}

void column_cut(const struct column *column, char *text, size_t width)
{
	const size_t whole = text_width(text);

	if (whole <= width)
		return;
	assert(width > 0);
	const size_t tail = column->cut > 0 && !column->label ? 0 : (width - 1) / 2;
	char *head_end = text + text_prefix(text, width - 1 - tail);
	const char *rest = text + text_prefix(text, whole - tail);

	if (text_width(rest) > tail) /* it begins with half of a wide letter */
		rest += text_prefix(rest, 2);
	if (rest - head_end < (ptrdiff_t)strlen("…") && width > tail + 1 && output_is_utf8())
		head_end =
			text + text_prefix(text, width - 2 - tail); /* for the bytes of the mark */
	const bool roomy = rest - head_end >= (ptrdiff_t)strlen("…");
	const char *mark = roomy && output_is_utf8() ? "…" : "~";

	memmove(mempcpy(head_end, mark, strlen(mark)), rest, strlen(rest) + 1);
}

/* ---- the cells ---- */

static bool table_has_heads(const struct table *table)
{
	for (size_t i = 0; i < table->count; i++)
		if (table->columns[i].head)
			return true;
	return false;
}

void table_init(struct table *table, const struct column *columns, size_t count)
{
	assert(count <= TABLE_COLUMNS);
	*table = (struct table){.columns = columns, .count = count};
	if (!table_has_heads(table))
		return;
	table_row(table);
	for (size_t i = 0; i < count; i++)
		if (columns[i].head)
			table_cell(table, i, columns[i].head, DIM);
}

void table_finish(struct table *table)
{
	for (size_t i = 0; i < table->rows * TABLE_COLUMNS; i++)
		free(table->cells[i]);
	free(table->cells);
	free(table->styles);
	*table = (struct table){0};
}

static bool table_grow(struct table *table)
{
	size_t room = table->room ? table->room * 2 : 16, width = TABLE_COLUMNS * sizeof(char *);
	char **cells = realloc(table->cells, room * width);
	const char **styles = cells ? realloc(table->styles, room * width) : NULL;

	if (cells)
		table->cells = cells;
	if (styles)
		table->styles = styles;
	if (!cells || !styles)
		return false;
	table->room = room;
	return true;
}

void table_row(struct table *table)
{
	if (table->failed || (table->rows == table->room && !table_grow(table))) {
		table->failed = true;
		return;
	}
	for (size_t i = 0; i < TABLE_COLUMNS; i++) {
		table->cells[table->rows * TABLE_COLUMNS + i] = NULL;
		table->styles[table->rows * TABLE_COLUMNS + i] = NULL;
	}
	table->rows++;
}

void table_cell(struct table *table, size_t column, const char *text, const char *style)
{
	size_t at = (table->rows - 1) * TABLE_COLUMNS + column;

	if (table->failed || table->rows == 0)
		return;
	free(table->cells[at]);
	table->cells[at] = strdup(text);
	table->styles[at] = style;
	if (!table->cells[at])
		table->failed = true;
}

void table_number(struct table *table, size_t column, int64_t number)
{
	char text[32];

	snprintf(text, sizeof(text), "%" PRId64, number);
	table_cell(table, column, number > 0 ? text : "-", number > 0 ? NULL : DIM);
}

/* ---- printing ---- */

static const struct column *table_column(const struct table *table, size_t column)
{
	static const struct column plain = {0};

	return column < table->count ? &table->columns[column] : &plain;
}

/* Returns the width that a column wants. An optional column that says nothing wants none. */
static size_t column_want(const struct table *table, size_t column, bool fitted)
{
	const size_t heads = table_has_heads(table);
	size_t widest = table_column(table, column)->least;
	bool shown = !table_column(table, column)->optional;

	for (size_t row = 0; row < table->rows; row++) {
		const char *text = table->cells[row * TABLE_COLUMNS + column];
		const size_t width = text ? text_width(text) : 0;

		shown |= row >= heads && width > 0 && !(fitted && strcmp(text, "-") == 0);
		if (width > widest && !column_overhangs(table_column(table, column), width))
			widest = width;
	}
	return shown ? widest : 0;
}

static void text_print(const char *text, const char *style, bool colour)
{
	if (style && colour)
		printf("\033[%sm%s\033[0m", style, text);
	else
		fputs(text, stdout);
}

/* Blanks are owed until a cell follows them, so that no line ends with any. */
static void row_print(const struct table *table, size_t row, const size_t widths[], bool colour)
{
	size_t owed = 0;

	for (size_t i = 0; i < TABLE_COLUMNS; i++) {
		char *text = table->cells[row * TABLE_COLUMNS + i];
		const char *style = table->styles[row * TABLE_COLUMNS + i];
		const struct column *column = table_column(table, i);

		if (widths[i] == 0)
			continue;
		if (text && column_overhangs(column, text_width(text))) {
			assert(i == 0);
			column_cut(column, text, output_width());
			text_print(text, style, colour);
			putchar('\n');
			text = NULL;
		}
		if (!text || !*text) {
			owed += widths[i] + GAP;
			continue;
		}
		column_cut(column, text, widths[i]);
		const size_t pad = widths[i] - text_width(text);

		printf("%*s", (int)(owed + (column->right ? pad : 0)), "");
		text_print(text, style, colour);
		owed = GAP + (column->right ? 0 : pad);
	}
	putchar('\n');
}

/* Prints the texts of a row whose columns were given up and spill. They begin below the second column. */
static void row_spill(const struct table *table, size_t row, const size_t widths[])
{
	bool begun = false;

	for (size_t i = 0; i < table->count; i++) {
		const char *text = table->cells[row * TABLE_COLUMNS + i];

		if (widths[i] > 0 || !table->columns[i].spills || !text || !*text)
			continue;
		if (begun)
			prose("; %s", text);
		else
			prose_item(str("%*s", (int)(widths[0] + GAP), ""), "%s", text);
		begun = true;
	}
	if (begun)
		prose("\n");
}

void table_print(struct table *table, bool colour)
{
	const size_t room = table->columns ? output_width() : 0;
	size_t widths[TABLE_COLUMNS];

	setlocale(LC_CTYPE, "C.UTF-8"); /* cells are UTF-8 in any locale */
	for (size_t i = 0; i < TABLE_COLUMNS; i++)
		widths[i] = column_want(table, i, room > 0);
	if (room > 0)
		columns_fit(table->columns, table->count, widths, room, GAP);
	for (size_t row = 0; row < table->rows; row++) {
		row_print(table, row, widths, colour);
		row_spill(table, row, widths);
	}
}
