/* Places labelled entries in a box on the screen, side by side in as many columns as fit. What does not fit is left out. */
#ifndef MOSAIC_SCREEN_FLOW_H
#define MOSAIC_SCREEN_FLOW_H

#include "mosaic/screen/layout.h"
#include "mosaic/screen/paint.h"

#define FLOW_LABEL 10 /* columns of a label */

struct flow {
	struct box box; /* the remaining space, from this line on */
	int column;     /* of the next entry */
};

/* Returns how many entries fit side by side. */
int flow_columns(const struct flow *flow);

/* Ends the current line if it has an entry, and leaves `air` lines empty. */
void flow_break(struct flow *flow, int air);

/* Draws one entry: `label`, then `text`, and `right` at the right edge. If `right` does not fit, its first words are dropped. */
void flow_entry(
	struct flow *flow, enum tint tint, const char *label, const char *text, const char *right);

/* Draws ASCII text across the whole box, wrapped between words. It always takes `lines` lines. */
void flow_sentence(struct flow *flow, enum tint tint, int lines, const char *text);

#endif
