/* --overdue-after of `lokt guard` and `lokt lock`. The request itself sets the watch, and never fails for it. So these
 * functions tell the user when a watch begins, and when the mount has not set it. Without the flag they do nothing. */
#ifndef TOOLS_OVERDUE_H
#define TOOLS_OVERDUE_H

#include <stdbool.h>

#include "core/base/spec.h"

struct mount;
struct request;

/* `request` points to a struct request. */
#define FLAG_OVERDUE(request, text)                                                                \
	{                                                                                          \
		FLAG("overdue-after", FLAG_TIME, &(request)->overdue_ms, "DUR", text),             \
			.least = 1, .limit = OVERDUE_MAX_MS, .release = 5                          \
	}

/* Call it before the request. If the daemon would refuse the option, warns and takes it out of `request`. Otherwise it
 * announces a new watch on a terminal, unless `quiet`. With `lease` the user must report each run's outcome. */
void overdue_prepare(const struct mount *mount, struct request *request, bool lease, bool quiet);

/* Call it with the errno of the request, or 0. Warns if a name has no watch, or with `lease` if its last run told no outcome. */
void overdue_confirm(const struct mount *mount, const struct request *request, bool lease, int err);

#endif
