/* --overdue-after of `lokt guard` and `lokt lock`. The request for the lock also sets the watch, and succeeds even if the
 * watch cannot be set. So these functions tell the user when a watch begins, when a run counts for a watch, and when the
 * mount has not set the watch. */
#ifndef TOOLS_OVERDUE_H
#define TOOLS_OVERDUE_H

#include <stdbool.h>
#include <stdint.h>

#include "core/base/spec.h"

struct mount;
struct request;

/* The value of --overdue-after as the user wrote it, or "". */
extern const char *overdue_text;

/* Defines the flag --overdue-after. `request` points to a struct request, and `text` is the flag's help. */
#define FLAG_OVERDUE(request, text)                                                                \
	{                                                                                          \
		FLAG("overdue-after", FLAG_TIME, &(request)->overdue_ms, "DUR", text),             \
			.least = 1, .limit = OVERDUE_MAX_MS, .release = 5,                         \
			.watch_text = &overdue_text                                                \
	}

/* Handles --overdue-after before the request is sent. If the daemon would refuse the option, warns and removes it from
 * `request`.
 *
 * Unless `quiet`, it tells a user at a terminal when a watch begins, and when the name has a watch that this run omits or
 * changes. For a new watch it also warns if the mount would not come back after a reboot. `lease` means that the user must
 * report each run's outcome. */
void overdue_prepare(const struct mount *mount, struct request *request, bool lease, bool quiet);

/* Warns if the value of --overdue-after has the unit M, which is minutes here but months for systemd. Call it when the
 * watch of `name` gets the new time `ms`. */
void overdue_unit_warn(const char *name, int64_t ms);

/* Checks --overdue-after once the request has returned `err`, an errno or 0. Warns if the mount has set no watch for a
 * name. With `lease` it also warns if the job's last run ended without an exit code. */
void overdue_confirm(const struct mount *mount, const struct request *request, bool lease, int err);

#endif
