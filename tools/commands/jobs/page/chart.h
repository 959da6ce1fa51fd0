/* Draws the lanes as the page's timeline, with one SVG path for each kind of mark in a lane. */
#ifndef TOOLS_PAGE_CHART_H
#define TOOLS_PAGE_CHART_H

#include "lanes.h"
#include "markup.h"

/* Prints the timeline. A lane whose paths need more than `lane_bytes` merges neighbouring columns, down to one. */
void chart_put(struct markup *markup, const struct lanes *lanes, size_t lane_bytes);

#endif
