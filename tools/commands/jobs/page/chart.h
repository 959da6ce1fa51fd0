/* Prints the page's table, with a row and a lane for each job. There is one SVG path for each kind of mark in a lane. */
#ifndef TOOLS_PAGE_CHART_H
#define TOOLS_PAGE_CHART_H

#include "lanes.h"
#include "markup.h"

/* Prints the table, without its timeline if `lanes` is NULL. A lane whose paths need more than `lane_bytes` merges
 * neighbouring columns, down to one. */
void chart_put(struct markup *markup, const struct job_rows *rows, const struct lanes *lanes,
	size_t lane_bytes);

#endif
