/* The three output formats of lokt stats: a table, a timeline and JSON. All print to standard output. */
#ifndef TOOLS_STATS_REPORT_H
#define TOOLS_STATS_REPORT_H

#include "core/base/text.h"
#include "stats_query.h"

/* Prints a table with one row for each lock, at most `width` columns wide. On a terminal a long name
 * takes the room of other columns. In a pipe it gets a line of its own. */
void figures_print(const struct stats_query *query, int width);

/* Draws the recent runs of the queried lock, at most `width` columns wide. There must be at least one run. */
void timeline_print(const struct stats_query *query, int width);

/* Appends a run as a JSON object. */
void run_write(struct text *text, const struct run *run);

/* Prints a text and frees it. Returns false, and prints nothing, if there was no memory for all of it. */
bool report_print(struct text *text);

/* Prints the query's whole result as one JSON object. Returns false if there is no memory. */
bool object_print(const struct stats_query *query);

#endif
