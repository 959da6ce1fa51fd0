/* The names of status.json as rows of a table: which, and in what order. */
#ifndef TOOLS_TOP_ROWS_H
#define TOOLS_TOP_ROWS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "client/view/view.h"

struct row {
	const struct lock_view *lock; /* it leads into rows::status */
	int64_t removed;    /* tells removed files of one name apart; 0: it is not removed */
	int64_t longest_ms; /* the longest wait; -1: none */
};

enum order { ORDER_NAME, ORDER_AGE, ORDER_WAITERS, ORDERS };

struct rows {
	struct mount_view *status;         /* owned; NULL before the first */
	struct row *all;                   /* those that pass the filter; owned */
	size_t count, names, held, frozen; /* `count` of `names` pass; the rest count all names */
	size_t waiting;                    /* jobs that wait for any name */
	const struct freeze_view *frozen_all; /* the last freeze of the whole mount; NULL: none */
	const struct freeze_view *frozen_prefix; /* likewise, of any prefix */
};

void rows_finish(struct rows *rows);

/* Takes over a status, and makes rows of what passes `filter`: "" or a part of a name or a label,
 * in whatever case. False: out of memory, and nothing changed but that `status` is freed. */
bool rows_set(struct rows *rows, struct mount_view *status, const char *filter, enum order order);

/* Returns true if a name passes such a filter. */
bool name_passes(const char *name, const char *filter);

/* The same status by another filter or in another order. */
bool rows_again(struct rows *rows, const char *filter, enum order order);

/* Returns "held", "shared ×3", "slots 2/4", "lease", "group", "removed", "frozen", "cooldown" or "waited", as a string of
 * base/str.h. */
const char *row_state(const struct row *row);

/* Returns the number of its holders and waiters, or 0 for NULL. */
size_t row_people(const struct row *row);

#endif
