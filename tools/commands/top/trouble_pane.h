/* The part of the screen that lists the jobs in trouble, in the words of `lokt jobs`. */
#ifndef TOOLS_TOP_TROUBLE_PANE_H
#define TOOLS_TOP_TROUBLE_PANE_H

struct top;

/* Returns the height of the pane of jobs in trouble, out of `room` lines. It is 0 if no job is in trouble. It is at most
 * half of `room`, unless the list of locks needs less than the other half. */
int trouble_pane_lines(const struct top *top, int room);

/* Draws the pane of jobs in trouble, `lines` high, from screen row `y` down. */
void trouble_pane_draw(const struct top *top, int y, int lines);

#endif
