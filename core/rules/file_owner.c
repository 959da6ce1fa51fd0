/* See file_owner.h. */
#include "file_owner.h"

#include "core/base/precondition.h"
#include "core/state/index.h"

struct file_owner file_owner_of(const struct claim *claim)
{
	precondition(hold_is_on_file(claim->kind));
	return (struct file_owner){
		claim->process.host, claim->kind, claim->mode, *claim_locker(claim)};
}

struct file_owner file_owner_of_event(const struct event *event)
{
	return (struct file_owner){event->who.process.host, event->hold,
		event->spec ? event->spec->mode : MODE_EXCLUSIVE, event->locker};
}

bool file_owner_has_handle(const struct claim *hold, struct file_owner owner)
{
	return hold->process.host == owner.host &&
		claim_locker(hold)->handle == owner.locker.handle;
}

bool file_owner_owns(const struct claim *hold, struct file_owner owner)
{
	if (hold->kind != owner.kind || hold->process.host != owner.host || hold->ends)
		return false;
	return hold->kind == HOLD_FLOCK ? file_owner_has_handle(hold, owner)
					: claim_locker(hold)->owner == owner.locker.owner;
}

bool file_owner_shares(const struct claim *hold, struct file_owner owner)
{
	return hold->kind == owner.kind ? file_owner_owns(hold, owner)
					: file_owner_has_handle(hold, owner);
}

uint64_t file_owner_key(struct file_owner owner)
{
	return owner_key(owner.host, owner.kind, &owner.locker);
}

struct claim *file_owner_hold(const struct lock *lock, struct file_owner owner)
{
	const uint64_t key = file_owner_key(owner);

	for (const struct link *link = NULL; (link = index_after(lock, BY_OWNER, key, link));)
		if (file_owner_owns(link_claim(link), owner))
			return link_claim(link);
	return NULL;
}

/* Returns true if the owner of `asker` has another claim with this key. */
static bool own_find(const struct claim *asker, enum index_key by, uint64_t key)
{
	const struct lock *lock = asker->link[0].lock;

	for (const struct link *link = NULL; (link = index_after(lock, by, key, link));)
		if (link_claim(link) != asker &&
			file_owner_shares(link_claim(link), file_owner_of(asker)))
			return true;
	return false;
}

bool file_owner_has_more(const struct claim *claim, bool waits)
{
	const struct file_owner owner = file_owner_of(claim);
	const enum index_key by_owner = waits ? WAITERS_BY_OWNER : BY_OWNER;

	if (owner.kind == HOLD_FLOCK)
		return own_find(claim, waits ? WAITERS_BY_HANDLE : BY_HANDLE,
			handle_key(owner.host, &owner.locker));
	return own_find(claim, by_owner, file_owner_key(owner)) ||
		own_find(claim, by_owner, owner_key(owner.host, HOLD_FLOCK, &owner.locker));
}

/* A converted hold keeps its open file. So that one counts against the other kind of lock, and not the caller's. */
bool file_owner_conflicts(const struct claim *hold, struct file_owner owner)
{
	precondition(hold->token != 0);
	if (!ranges_clash(&claim_extent(hold)->ranges, range_of(&owner.locker, owner.mode)))
		return false;
	const struct claim *own =
		hold->kind == owner.kind ? NULL : file_owner_hold(hold->link[0].lock, owner);

	return !file_owner_shares(hold, own ? file_owner_of(own) : owner);
}

static bool conflicts_with(const struct claim *hold, const void *owner)
{
	return file_owner_conflicts(hold, *(const struct file_owner *)owner);
}

struct claim *file_owner_blocker(const struct lock *lock, struct file_owner owner)
{
	return index_clash(
		lock, &(struct clash){range_of(&owner.locker, owner.mode), conflicts_with, &owner});
}
