/* Reports what a changed declaration means for a pool with named slots. See report.h. */
#include <string.h>

#include "base/output.h"
#include "base/str.h"
#include "client/mount/mount.h"
#include "client/view/view.h"
#include "explain/named.h"
#include "explain/party.h"
#include "file.h"
#include "report.h"

static bool is_pool(const struct records *jobs, const char *name)
{
	const struct declaration *declared = declared_named(jobs, name);

	return declared && declared->named;
}

bool slot_refuses_fair(const struct records *jobs, const struct terms *terms)
{
	char pool[NAME_MAX_LEN + 1];

	if (terms->named || terms->slots > 1 || !name_pool(terms->pattern, pool) ||
		!is_pool(jobs, pool))
		return false;
	say("%s is a slot, so its waiters keep the order of its pool; to make that fair:\t%s declare %s --fair",
		terms->pattern, advice_lokt(), pool);
	return true;
}

static void restriction_say(const struct lock_view *pool, const char *slot)
{
	say("%s is out of service, because it does not admit everybody whom %s admits; "
	    "to put it into service:\t%s",
		slot, pool->name, named_declare_command(pool, slot));
}

/* Lists the watched jobs whose lock looks like a slot of a new pool, but is not declared. */
static void blocked_say(const struct records *jobs, const char *pool)
{
	const char *list = "", *last = "";

	view_each(job, jobs, jobs) {
		const char *name = job->name;

		if (job->watched && name_is_slot(name, pool) && !declared_named(jobs, name) &&
			strcmp(name, last) != 0)
			list = str_join(", ", list, last = name);
	}
	if (*list)
		say("these watched jobs can no longer run, because their locks are no slots of %s: %s; "
		    "rename those locks, or undo this with:\t%s declare %s --slots none",
			pool, list, advice_lokt(), pool);
}

static void pool_say(const struct lock_view *pool, const struct records *jobs, bool is_new)
{
	const char *name = pool->name, *list = "";

	view_each(slot, pool, slots)
		list = str_join(", ", list, str("%s.%s", name, slot->name));
	if (is_new && *list)
		say("these declarations are now the slots of %s: %s", name, list);
	else if (is_new)
		say("%s has no slots yet; add each with:\t%s", name,
			named_declare_command(pool, str("%s.NAME", name)));
	view_each(slot, pool, slots)
		if (slot->out == SLOT_RESTRICTED)
			restriction_say(pool, str("%s.%s", name, slot->name));
	if (is_new)
		blocked_say(jobs, name);
}

static void slot_say(const struct lock_view *status)
{
	const char *pool = status->slot_of;

	if (status->out == SLOT_UNDECLARED)
		say("%s is retired from the pool %s%s", status->name, pool,
			str_if(status->holders, "; %s (%s) keeps it until that hold ends",
				who_text(&status->holder->by), process_text(status->holder)));
	else
		say("%s is a slot of the pool %s%s", status->name, pool,
			status->out == SLOT_FROZEN ? ", and is frozen" : "");
	if (status->out == SLOT_RESTRICTED && status->pool)
		restriction_say(status->pool, status->name);
}

/* Says why a declaration below a pool's name is no slot. Of several such pools it names the nearest. */
static void outsider_say(const struct records *jobs, const char *pattern)
{
	char pool[NAME_MAX_LEN + 2] = "", *dot;

	text_append(pool, sizeof(pool), "%s", pattern);
	while ((dot = strrchr(pool, '.'))) {
		const char *why = "a slot's own name has no dot";

		*dot = '\0';
		if (!is_pool(jobs, pool))
			continue;
		if (pattern_is_prefix(pattern))
			why = "each slot needs a declaration of its own";
		else if (name_is_slot(pattern, pool))
			why = "it is a pool itself";
		say("%s is no slot of the pool %s, because %s", pattern, pool, why);
		return;
	}
}

void slots_say(const struct mount *mount, const char *name, const struct records *before,
	const struct records *after)
{
	char pool[NAME_MAX_LEN + 1];
	const bool concerned =
		is_pool(after, name) || (name_pool(name, pool) && is_pool(after, pool));
	struct lock_view *status = concerned ? lock_status(mount, name) : NULL;

	named_note(mount, status);
	if (named_is_pool(status))
		pool_say(status, after, !is_pool(before, name));
	else if (is_pool(before, name))
		say("%s has no named slots any more; each %s.NAME is now a lock of its own", name,
			name);
	if (status && *status->slot_of)
		slot_say(status);
	else if (declared_named(after, name))
		outsider_say(after, name);
	view_free(status);
}
