/* See flow.h. */
#include "mosaic/screen/flow.h"

#include <string.h>

#include "base/statusline.h"
#include "base/str.h"

#define ENTRY 38 /* the screen columns that each column of entries needs */

int flow_columns(const struct flow *flow)
{
	return flow->box.wide < ENTRY ? 1 : flow->box.wide / ENTRY;
}

void flow_break(struct flow *flow, int air)
{
	int lines = (flow->column > 0) + air;

	flow->box.y += lines;
	flow->box.high -= lines;
	flow->column = 0;
}

void flow_entry(
	struct flow *flow, enum tint tint, const char *label, const char *text, const char *right)
{
	const int columns = flow_columns(flow);
	const int gap = flow->box.wide / columns > ENTRY + 2 ? 4 : 2;
	const int wide = (flow->box.wide + gap) / columns - gap, y = flow->box.y;
	int x = flow->box.x + flow->column * (wide + gap);
	const int end = x + wide;

	if (flow->box.high < 1)
		return;
	text_draw(y, x, FLOW_LABEL - 1, paint_tint(TINT_QUIET), label);
	x += FLOW_LABEL;
	x += text_draw(y, x, end - x, paint_tint(tint), text) + 1;
	while ((int)text_width(right) > end - x && strchr(right, ' '))
		right = strchr(right, ' ') + 1;
	text_right(y, x, end - x, paint_tint(tint), right);
	if (++flow->column == columns)
		flow_break(flow, 0);
}

void flow_sentence(struct flow *flow, enum tint tint, int lines, const char *text)
{
	const size_t wide = (size_t)flow->box.wide;

	flow_break(flow, 0);
	for (; lines > 0 && flow->box.high > 0; lines--) {
		size_t len = strlen(text);
		const char *space = lines > 1 && len > wide ? memrchr(text, ' ', wide + 1) : NULL;

		if (space)
			len = (size_t)(space - text);
		text_draw(flow->box.y, flow->box.x, flow->box.wide, paint_tint(tint),
			str("%.*s", (int)len, text));
		text += len + (space != NULL);
		flow_break(flow, 1);
	}
}
