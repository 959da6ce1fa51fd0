/* Decodes one line of the audit log into a struct run. It uses core/base/scan.h instead of cJSON, and allocates no memory, since the
 * log may have a million lines. */
#ifndef TOOLS_VIEW_RUN_LINE_H
#define TOOLS_VIEW_RUN_LINE_H

#include <stddef.h>

#include "run.h"

enum line_kind {
	LINE_RUN,   /* the log line is about a hold, a refusal or a freeze */
	LINE_OTHER, /* the log line is valid, but `lokt stats` has no use for it */
	LINE_LOSS,  /* the log line reports that earlier lines were damaged or lost */
	LINE_BAD,   /* the text is not a valid line of the audit log */
};

struct line {
	uint64_t seq;
	int64_t ts_ms; /* the log line's timestamp, in ms since 1970 */
	/* For LINE_RUN: the hold, refusal or freeze, with only the facts that this log line gives. */
	struct run run;
};

/* Parses `text`, one line of the audit log with `len` bytes, into `line`. Returns what kind of line it is. */
enum line_kind line_read(struct line *line, const char *text, size_t len);

#endif
