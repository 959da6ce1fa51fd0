/* Prints the result of `lokt stats` to standard output, as a table, a timeline or JSON. */
#ifndef TOOLS_STATS_REPORT_H
#define TOOLS_STATS_REPORT_H

#include "core/base/text.h"
#include "stats_query.h"

/* Prints a table with one row for each lock, at most `width` characters wide. On a terminal, other columns are left out
 * to make room for a long name. In a pipe, a long name gets a line of its own. */
void figures_print(const struct stats_query *query, int width);

/* Draws the recent runs of the queried lock, at most `width` columns wide. There must be at least one run. */
void timeline_print(const struct stats_query *query, int width);

/* Appends `run` to `text` as a JSON object. */
void run_write(struct text *text, const struct run *run);

/* Prints `text` and frees it. Returns false, and prints nothing, if memory ran out while the text was built. */
bool report_print(struct text *text);

/* Prints the query's whole result as one JSON object. Returns false if there is no memory. */
bool object_print(const struct stats_query *query);

/* Runs a query about one lock, and prints for how long each user has held its slots within the period. Returns 0 or an errno. */
int usage_print(struct stats_query *query, bool json);

#endif
