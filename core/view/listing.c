/* See view.h. The names in a folder, and the owners and times that `ls -l` shows for them. */
#include "view.h"

#include <string.h>

#include "core/base/path.h"
#include "core/rules/freeze.h"
#include "core/state/state.h"

/* Whether the lock is to be listed among these. */
static bool listed(const struct engine *engine, const struct lock *lock, enum listing listing)
{
	switch (listing) {
	case LISTING_FROZEN: return false;
	case LISTING_LEASED: return lease_after(engine, lock->name, NULL) != NULL;
	case LISTING_USED: return lock_in_use(lock) && !name_is_path(lock->name);
	default:
		return lock_in_use(lock) &&
			(!lock->file || (lock_is_on_node(lock) && !lock_is_deleted(engine, lock)));
	}
}

static void keys_write(const struct freeze *first, struct text *text)
{
	char file[SPEC_MAX + 1];

	for (const struct freeze *freeze = first; freeze; freeze = freeze->next) {
		if (name_is_path(freeze->key.name))
			path_escape(freeze->key.name, file);
		else
			freeze_key_write(&freeze->key, file);
		text_add(text, file, strlen(file) + 1);
	}
}

void view_names(const struct engine *engine, enum listing listing, struct text *text)
{
	if (listing == LISTING_FROZEN)
		keys_write(engine->wide, text);
	for (struct tree_node *n = tree_first(&engine->locks); n; n = tree_next(n)) {
		const struct lock *lock = container_of(n, struct lock, by_name);
		char file[NAME_MAX_LEN + 1];

		if (listing == LISTING_FROZEN)
			keys_write(lock->freeze, text);
		if (!listed(engine, lock, listing))
			continue;
		path_escape(lock->name, file);
		text_add(text, file, strlen(file) + 1);
	}
}

bool view_owner(const struct engine *engine, const char *names, uint32_t *uid, int64_t *wall_ms)
{
	char name[NAME_MAX_LEN + 1];

	for (const char *rest = names; names_next(&rest, name);) {
		const struct lock *lock = lock_find(engine, name);

		if (!lock || !lock->holding)
			continue;
		const struct claim *claim = claim_at(lock->holders.next);

		*uid = claim->user->uid;
		*wall_ms = claim->acquired_wall_ms;
		return true;
	}
	while (names_next(&names, name))
		if (view_freeze_owner(engine, name, uid, wall_ms))
			return true;
	return false;
}

bool view_freeze_owner(
	const struct engine *engine, const char *name, uint32_t *uid, int64_t *wall_ms)
{
	const struct freeze *freeze = freeze_named(engine, name);

	if (!freeze)
		return false;
	*uid = freeze->uid;
	*wall_ms = freeze->since_wall_ms;
	return true;
}
