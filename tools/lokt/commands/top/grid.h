/* The widths of a table that is drawn again and again. */
#ifndef TOOLS_TOP_GRID_H
#define TOOLS_TOP_GRID_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/table.h"

#define GRID_COLUMNS TABLE_COLUMNS
#define GRID_CELL 260 /* room for the text of a cell */

struct cells {
	char text[GRID_COLUMNS][GRID_CELL];
};

struct grid {
	const struct column *columns;
	size_t count;
	size_t want
		[GRID_COLUMNS]; /* only grows, lest the columns dance, while the room is the same */
	size_t width[GRID_COLUMNS]; /* 0: not shown */
	size_t room, gap;
};

/* Lays it out anew within `room` columns: first this, then grid_want() for each row, then grid_fit(). */
void grid_begin(struct grid *grid, size_t room);
void grid_want(struct grid *grid, const struct cells *cells);
void grid_fit(struct grid *grid);

#endif
