/* --overdue-after of `lokt guard` and `lokt lock`. The request itself sets the watch, and never fails for it. So these
 * functions tell the user when a watch begins or a run counts for one, and when the mount has not set it. */
#ifndef TOOLS_OVERDUE_H
#define TOOLS_OVERDUE_H

#include <stdbool.h>
#include <stdint.h>

#include "core/base/spec.h"

struct mount;
struct request;

/* The value of --overdue-after as the user wrote it, or "". */
extern const char *overdue_text;

/* `request` points to a struct request. */
#define FLAG_OVERDUE(request, text)                                                                \
	{                                                                                          \
		FLAG("overdue-after", FLAG_TIME, &(request)->overdue_ms, "DUR", text),             \
			.least = 1, .limit = OVERDUE_MAX_MS, .release = 5,                         \
			.watch_text = &overdue_text                                                \
	}

/* Call it before the request. If the daemon would refuse the option, warns and takes it out of `request`. Unless `quiet`,
 * a terminal learns of a new watch, and of one that the run lacks or changes. At a new watch it also learns if the mount
 * would not come back after a reboot. With `lease` the user must report each run's outcome. */
void overdue_prepare(const struct mount *mount, struct request *request, bool lease, bool quiet);

/* Call it when a watch gets the new time `ms`. Warns if the flag has the unit M, which is a month for systemd. */
void overdue_unit_warn(const char *name, int64_t ms);

/* Call it with the errno of the request, or 0. Warns if a name has no watch, or with `lease` if its last run had no exit code. */
void overdue_confirm(const struct mount *mount, const struct request *request, bool lease, int err);

#endif
