/* See party.h. */
#include "party.h"

#include "core/state/index.h"

struct party party_of(const struct claim *claim)
{
	return (struct party){claim->process.host, claim->kind, claim->mode, *claim_locker(claim)};
}

struct party party_of_event(const struct event *event)
{
	return (struct party){event->who.process.host, event->hold,
		event->spec ? event->spec->mode : MODE_EXCLUSIVE, event->locker};
}

bool party_has_handle(const struct claim *hold, struct party party)
{
	return hold->process.host == party.host &&
		claim_locker(hold)->handle == party.locker.handle;
}

bool party_owns(const struct claim *hold, struct party party)
{
	if (hold->kind != party.kind || hold->process.host != party.host || hold->ends)
		return false;
	return hold->kind == HOLD_FLOCK ? party_has_handle(hold, party)
					: claim_locker(hold)->owner == party.locker.owner;
}

bool party_shares(const struct claim *hold, struct party party)
{
	return hold->kind == party.kind ? party_owns(hold, party) : party_has_handle(hold, party);
}

uint64_t party_key(struct party party)
{
	return owner_key(party.host, party.kind, &party.locker);
}

struct claim *party_hold(const struct lock *lock, struct party party)
{
	const uint64_t key = party_key(party);

	for (const struct link *link = NULL; (link = index_after(lock, BY_OWNER, key, link));)
		if (party_owns(link_claim(link), party))
			return link_claim(link);
	return NULL;
}

/* Returns true if a claim with this key is the party's own, and is not `asker`. */
static bool own_find(const struct claim *asker, enum facet facet, uint64_t key)
{
	const struct lock *lock = asker->link[0].lock;

	for (const struct link *link = NULL; (link = index_after(lock, facet, key, link));)
		if (link_claim(link) != asker && party_shares(link_claim(link), party_of(asker)))
			return true;
	return false;
}

bool party_has_more(const struct claim *claim, bool waits)
{
	const struct party party = party_of(claim);
	const enum facet by_owner = waits ? WAITERS_BY_OWNER : BY_OWNER;

	if (party.kind == HOLD_FLOCK)
		return own_find(claim, waits ? WAITERS_BY_HANDLE : BY_HANDLE,
			handle_key(party.host, &party.locker));
	return own_find(claim, by_owner, party_key(party)) ||
		own_find(claim, by_owner, owner_key(party.host, HOLD_FLOCK, &party.locker));
}

/* A converted hold keeps its open file. So that one counts against the other kind of lock, and not the caller's. */
bool party_conflicts(const struct claim *hold, struct party party)
{
	if (!ranges_clash(&claim_extent(hold)->ranges, range_of(&party.locker, party.mode)))
		return false;
	const struct claim *own =
		hold->kind == party.kind ? NULL : party_hold(hold->link[0].lock, party);

	return !party_shares(hold, own ? party_of(own) : party);
}

static bool conflicts_with(const struct claim *hold, const void *party)
{
	return party_conflicts(hold, *(const struct party *)party);
}

struct claim *party_blocker(const struct lock *lock, struct party party)
{
	return index_clash(
		lock, &(struct clash){range_of(&party.locker, party.mode), conflicts_with, &party});
}
