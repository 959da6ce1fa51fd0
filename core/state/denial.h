/* Denials, so that a script which tries in a loop does not fill the log. */
#ifndef CORE_DENIAL_H
#define CORE_DENIAL_H

#include "event.h"
#include "core/base/tree.h"

struct engine;
struct denial;

/* Logs that `who` was denied `names`: at once, or, if the same was logged within the last second,
 * counted in one line at the end of that second. `more`: see record::more. Whether it added a record. */
bool deny(struct engine *engine, const char *names, const struct actor *who, enum reason reason,
	const char *more, struct effects *fx);

/* What the denial of a request for a lock says besides. */
struct denial_note {
	uint64_t cooldown, waited_ms; /* as in struct record */
	bool may_be_visitor;          /* the request lacks run_note::job */
};

/* Does what deny() does, for a request for a lock. A line with a count has the longest wait. */
bool deny_for(struct engine *engine, const char *names, const struct actor *who, enum reason reason,
	struct denial_note note, const char *more, struct effects *fx);

/* Ends the second of the denial whose timer this is. Adds at most one record. */
struct timer;
void denial_quiet(struct engine *engine, struct timer *timer, struct effects *fx);

/* Makes the next tick log all denials counted so far, because the host is stopping. */
void denials_end(struct engine *engine);

/* Save the counted denials, see PART_DENIAL, and restore one part. Restoring returns OK, ERR_CORRUPT or ERR_NO_MEMORY. */
void denials_write(const struct engine *engine, struct text *text);
int denial_restore(struct engine *engine, const struct record *part);

/* Calls `use` with the host that the next line of each denial will name. */
void denials_hosts(
	const struct engine *engine, void (*use)(void *context, uint32_t host), void *context);

/* Forgets all of them. */
void denials_finish(struct engine *engine);

/* The order of engine::denials. */
int denial_compare(const void *key, const struct tree_node *node);

#endif
