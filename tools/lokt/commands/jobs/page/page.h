/* lokt jobs --html: prints the board as one web page. To understand this folder, start here.
 *
 * lanes.h reads the audit log into a timeline, and chart.h prints the table of jobs with that timeline. The HTML
 * comes from the templates in page.html, through markup.h. */
#ifndef TOOLS_PAGE_PAGE_H
#define TOOLS_PAGE_PAGE_H

#include "commands/jobs/rows.h"
#include "commands/jobs/sample.h"

struct page {
	const char *where; /* the value of --mount, or NULL */
	/* The mount's status and job records. Its member `records` is NULL if the mount is down. */
	const struct sample *sample;
	const struct job_rows *rows; /* the rows that the page shows */
	/* The names and prefixes that have selected the rows. `npatterns` is 0 if the page is about all jobs. */
	char *const *patterns;
	int npatterns;
	size_t wanting; /* how many of the selected jobs have asked for a watch, and have none */
	size_t more;    /* the number of rows that were left out, which --all would show */
	/* When the timeline begins, in ms since 1970; NULL for the default. */
	const int64_t *since_ms;
};

/* Prints the web page. Returns false if the mount is down or cut off, or its log cannot be read. Even then it prints a
 * complete page, which names the problem. */
bool page_print(const struct page *page);

#endif
