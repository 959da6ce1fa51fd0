/* Draws the pane of `lokt top` that lists the unhealthy jobs. It describes them as `lokt jobs` does. */
#ifndef TOOLS_TOP_TROUBLE_PANE_H
#define TOOLS_TOP_TROUBLE_PANE_H

struct top;

/* Returns how many screen lines the pane of unhealthy jobs gets, or 0 if there are no such jobs or too few lines. The
 * pane shares `room` lines with the list of locks. It takes more than half only if the list leaves those lines unused. */
int trouble_pane_lines(const struct top *top, int room);

/* Draws the pane of unhealthy jobs. It starts at screen row `y`, and is `lines` rows high. */
void trouble_pane_draw(const struct top *top, int y, int lines);

#endif
