/* See grid.h. */
#include "grid.h"

#include <string.h>
#include <sys/param.h>

#include "base/statusline.h"

#define ROOMY 100 /* from this width on columns stand two blanks apart */

void grid_begin(struct grid *grid, size_t room)
{
	if (grid->room != room)
		memset(grid->want, 0, sizeof(grid->want));
	grid->room = room;
	grid->gap = room >= ROOMY ? 2 : 1;
}

void grid_want(struct grid *grid, const struct cells *cells)
{
	for (size_t i = 0; i < grid->count; i++) {
		const struct column *column = &grid->columns[i];
		const char *text = cells->text[i];
		const size_t width = text_width(text);

		if (column->optional && (!*text || strcmp(text, "-") == 0))
			continue;
		grid->want[i] = MAX(grid->want[i], width);
	}
}

void grid_fit(struct grid *grid)
{
	for (size_t i = 0; i < grid->count; i++) {
		const struct column *column = &grid->columns[i];

		grid->width[i] =
			column->optional && !grid->want[i] ? 0 : MAX(grid->want[i], column->least);
	}
	columns_fit(grid->columns, grid->count, grid->width, grid->room, grid->gap);
}
