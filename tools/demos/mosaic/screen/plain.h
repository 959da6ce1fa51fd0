/* A run as lines of text, for when there is no terminal to draw on, and after the end. */
#ifndef MOSAIC_SCREEN_PLAIN_H
#define MOSAIC_SCREEN_PLAIN_H

struct run;

/* Prints one line of figures, as it does every second without a terminal. */
void plain_line(const struct run *run);

/* Prints the finished picture, small enough to leave room for the verdict. Prints nothing without a terminal. */
void plain_picture(const struct run *run);

#endif
