/* Draws the two lists beside the picture: the latest events of the lock, and its queue. */
#ifndef MOSAIC_SCREEN_LISTS_H
#define MOSAIC_SCREEN_LISTS_H

struct flow;
struct watch;

/* Draws the latest events that fit on `lines` lines, the newest last. */
void lists_draw_events(const struct watch *watch, struct flow *flow, int lines);

/* Fills the rest of the flow with the events and the queue, each under a heading. If space is short, the events get it. */
void lists_draw(const struct watch *watch, struct flow *flow);

#endif
