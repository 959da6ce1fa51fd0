/* lokt jobs --html: the board as one web page. Start reading the page here.
 *
 * cards.h prints the jobs in trouble. lanes.h sorts the log into a lane for each name, and chart.h prints a row with its
 * lane for each job. All of them print the parts of page.html through markup.h. */
#ifndef TOOLS_PAGE_PAGE_H
#define TOOLS_PAGE_PAGE_H

#include "commands/jobs/rows.h"
#include "commands/jobs/sample.h"

struct page {
	const char *where; /* --mount */
	/* The mount's status and job records; it has no records if the mount is down. */
	const struct sample *sample;
	const struct job_rows *rows; /* the rows that the page shows */
	size_t more;                 /* the number of rows that only --all shows */
	const int64_t *since_ms;     /* where the timeline begins, since 1970; NULL: the default */
};

/* Prints a whole page in any case. Returns false if the mount is down or cut off, or its log cannot be read. The page
 * then says so. */
bool page_print(const struct page *page);

#endif
