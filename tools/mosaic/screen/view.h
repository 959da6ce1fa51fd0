/* Draws the running mosaic demo on the terminal, with its picture and statistics. Also reads the user's key presses. */
#ifndef MOSAIC_SCREEN_VIEW_H
#define MOSAIC_SCREEN_VIEW_H

#include <stdbool.h>
#include <stdint.h>

#include "mosaic/screen/grid.h"
#include "mosaic/screen/layout.h"
#include "mosaic/screen/side.h"
#include "mosaic/screen/tiles.h"

struct run;

struct view {
	struct run *run; /* NULL: there is no terminal to draw on */
	struct tiles tiles;
	struct layout layout;
	struct grid grid;
	struct side side;
	int64_t drawn_ms; /* when the last frame was drawn; 0: there is none to measure from */
	int rows, columns;
	bool keys, sampled, paused, help;
};

/* Takes over the terminal on standard output, if it can show this. Call it after the workers were started, so that they
 * do not inherit it. */
void view_open(struct view *view, struct run *run);

/* Restores the terminal. */
void view_close(struct view *view);

/* Draws a frame, and counts it in the run. */
void view_draw(struct view *view);

/* Returns the next key that is a command for the run: f, u, k or q. Returns 0 if there is none. */
char view_key(struct view *view);

/* Handles Ctrl-Z: restores the terminal and stops the process. The next frame takes the terminal again. */
void view_suspend(struct view *view);

#endif
