/* The part of the screen that lists the jobs in trouble, in the words of `lokt jobs`. */
#ifndef TOOLS_TOP_TROUBLE_PANE_H
#define TOOLS_TOP_TROUBLE_PANE_H

struct top;

/* Returns how many of `room` lines it takes: none if all is well, and at most half unless the names need fewer. */
int trouble_pane_lines(const struct top *top, int room);

/* Draws it on that many lines from `y` on. */
void trouble_pane_draw(const struct top *top, int y, int lines);

#endif
