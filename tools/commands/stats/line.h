/* Parses one line of the audit log. It allocates no memory, since the log may have a million lines. */
#ifndef TOOLS_STATS_LINE_H
#define TOOLS_STATS_LINE_H

#include <stddef.h>

#include "run.h"

enum line_kind {
	LINE_RUN,   /* it is about a hold, a refusal or a freeze */
	LINE_OTHER, /* it has nothing to count */
	LINE_LOSS,  /* it reports that stored lines were damaged or lost */
	LINE_BAD,   /* it is no line of a log */
};

struct line {
	uint64_t seq;
	int64_t ts_ms;  /* since 1970 */
	struct run run; /* of LINE_RUN: what this line alone says */
};

/* Reads `text`, a string of `len` bytes, into `line`. */
enum line_kind line_read(struct line *line, const char *text, size_t len);

#endif
