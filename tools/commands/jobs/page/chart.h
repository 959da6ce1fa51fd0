/* Prints the page's table, with a row and a lane for each job. There is one SVG path for each kind of mark in a lane. */
#ifndef TOOLS_PAGE_CHART_H
#define TOOLS_PAGE_CHART_H

#include "lanes.h"
#include "markup.h"

/* Prints the page's table of jobs, without the timeline if `lanes` is NULL. If the SVG paths of a job's lane need more than
 * `lane_bytes`, the lane is drawn coarser: neighbouring columns are merged, down to a single column. */
void chart_put(struct markup *markup, const struct job_rows *rows, const struct lanes *lanes,
	size_t lane_bytes);

#endif
