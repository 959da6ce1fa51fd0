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
	struct run *run; /* the demo run that is shown; NULL if there is no terminal to draw on */
	struct tiles tiles;
	struct layout layout;
	struct grid grid;
	struct side side;
	/* When the last frame was drawn; 0 before the first frame and after Ctrl-Z. */
	int64_t drawn_ms;
	int rows, columns;
	bool noted; /* the side panel had room for the message that answers a key press */
	bool keys, sampled, paused, help;
};

/* Starts ncurses on standard output, if that is a capable terminal. Call it after starting the workers, so that they do
 * not inherit the ncurses state. */
void view_open(struct view *view, struct run *run);

/* Restores the terminal. */
void view_close(struct view *view);

/* Draws one frame on the terminal, and updates the demo's frame statistics. */
void view_draw(struct view *view);

/* Reads the user's key presses, and handles those that only change the display. Returns 'f' (freeze), 'u' (unfreeze), 'k'
 * (kill the holder) or 'q' (quit) for the caller to handle, or 0 if no such key was pressed. It also returns 'h' (show the
 * hosts) if there is only one host, so that the caller can say so. */
char view_key(struct view *view);

/* Handles Ctrl-Z: restores the terminal and stops the process. After the process continues, view_draw() redraws the
 * screen. */
void view_suspend(struct view *view);

#endif
