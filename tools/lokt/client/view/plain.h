/* Parses the usual line of the log, which has only whole numbers and ASCII strings without escapes. It uses core/base/scan.h, and
 * allocates nothing, so it is several times faster than json_parse(). */
#ifndef TOOLS_VIEW_PLAIN_H
#define TOOLS_VIEW_PLAIN_H

#include <stddef.h>

#include <cjson/cJSON.h>

#include "view.h"

static constexpr size_t PLAIN_MEMBERS = 40;

/* The memory of a parsed line. */
struct plain {
	cJSON object, members[PLAIN_MEMBERS];
	char text[1024];
	struct event event;
};

/* Parses the `len` bytes of `line`, which must be followed by a NUL. Returns false if they are not such a line. */
bool plain_parse(struct plain *plain, const char *line, size_t len);

/* Returns the event that event_parse() would for the parsed line, but inside `plain`, so it must not be freed. */
const struct event *plain_event(struct plain *plain);

#endif
