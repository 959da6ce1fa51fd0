/* Prints the web page's table of jobs. Each job has a row, with its runs drawn in SVG on a timeline. */
#ifndef TOOLS_PAGE_CHART_H
#define TOOLS_PAGE_CHART_H

#include "lanes.h"
#include "markup.h"

/* Prints the web page's table of jobs, without the timeline if `lanes` is NULL. If the SVG of a job's timeline would
 * exceed `lane_bytes`, it is drawn at a lower resolution. */
void chart_put(struct markup *markup, const struct job_rows *rows, const struct lanes *lanes,
	size_t lane_bytes);

#endif
