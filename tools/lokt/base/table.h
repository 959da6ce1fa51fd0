/* Rows of text in aligned columns. On a terminal a table fits the width: it shortens the texts that allow it, then gives up
 * the least important columns, and only then cuts a name. In a pipe it is printed whole. */
#ifndef TOOLS_TABLE_H
#define TOOLS_TABLE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define TABLE_COLUMNS 13

/* Styles of cells. */
#define BOLD "1"
#define DIM "2"
#define RED "31"
#define GREEN "32"
#define YELLOW "33"
#define CYAN "36"

struct column {
	const char *head;
	int rank;     /* the highest goes first when there is too little room; 0 always stays */
	size_t cut;   /* its texts may be cut to this width to make room for others; 0 for a name */
	size_t least; /* its width if all texts are shorter */
	size_t leaves; /* of the first: a text that leaves the others less room gets a line of its own */
	bool optional; /* hidden while it has no text, and on a terminal also while it has only dashes */
	bool label;  /* its texts are cut as names are */
	bool spills; /* if it is given up, its texts are printed below their rows */
	bool right;  /* aligned to the right */
};

struct table {
	const struct column *columns; /* NULL: all are printed whole, also on a terminal */
	size_t count;                 /* of `columns` */
	char **cells;                 /* row by row, TABLE_COLUMNS each; owned; NULL is empty */
	const char **styles; /* as cells: SGR parameters, string constants; NULL is plain */
	size_t rows, room;
	bool failed; /* an allocation failed: what is here is not all of it */
};

/* Begins a table with `count` columns, which must outlive it. If any has a head, the first row has the heads. */
void table_init(struct table *table, const struct column *columns, size_t count);

void table_finish(struct table *table);

/* Begins a new row. */
void table_row(struct table *table);

/* Sets a cell of the last row, to a copy of `text` with the SGR parameters `style` (or NULL). */
void table_cell(struct table *table, size_t column, const char *text, const char *style);

/* Sets a cell to a number, or to a dash if that is not positive. */
void table_number(struct table *table, size_t column, int64_t number);

/* Prints it to standard output, columns two blanks apart, with `colour` or without. Cells that do not fit stay cut. */
void table_print(struct table *table, bool colour);

/* Fits `count` columns that stand `gap` apart into `room`. `widths` has the width that each wants, and gets the width that
 * it has. A column of width 0 is not shown. */
void columns_fit(
	const struct column *columns, size_t count, size_t widths[], size_t room, size_t gap);

/* Returns true if a text of this width gets a line of its own, and so does not widen its column. */
bool column_overhangs(const struct column *column, size_t width);

/* Cuts a text in place to `width` columns, with a mark at the cut. A name loses its middle, since names often differ only
 * at the end. Other texts lose their end. Needs setlocale(3). */
void column_cut(const struct column *column, char *text, size_t width);

#endif
