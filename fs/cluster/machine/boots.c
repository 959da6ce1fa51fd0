/* Tells a rebooted host from a clone, which is another computer with a copy of the host's state directory. See
 * machine.h.
 *
 * Both join with a known host id and a new boot id. Two boots of one computer never run at the same time, so if each of
 * two boots has applied a join of the other, one of them is a clone. It is not enough that one boot has applied the
 * other's join, since etcd may commit a join after its sender has rebooted. */
#include "machine.h"

#define ID_FACTOR 0x9e3779b97f4a7c15 /* any large odd number */

/* The part of the log during which one boot is known to have run. `joined` is the batch number of its first join, and
 * `applied` is the most batches that any of its sessions has reported as applied. */
struct boot_span {
	uint64_t joined, applied;
};

bool card_same_boot(const struct host_card *a, const struct host_card *b)
{
	return a->id == b->id && a->boot == b->boot;
}

uint64_t clone_id(const struct host_card *card)
{
	return ((card->id + card->boot) * ID_FACTOR + ID_FACTOR) | 1;
}

static bool boot_is_known(const struct machine *machine, const struct host_card *card)
{
	sessions_with(session, machine, BY_HOST, card->id)
		if (card_same_boot(&session->card, card))
			return true;
	return false;
}

bool boot_is_live(const struct machine *machine, const struct host_card *card)
{
	sessions_with(session, machine, BY_HOST, card->id)
		if (!session->ended && card_same_boot(&session->card, card))
			return true;
	return false;
}

uint64_t boot_host_id(const struct machine *machine, const struct host_card *card)
{
	const struct host_card clone = {.id = clone_id(card), .boot = card->boot};

	return boot_is_known(machine, &clone) ? clone.id : card->id;
}

bool boot_is_copy(
	const struct machine *machine, const struct host_card *card, uint64_t mount, uint64_t count)
{
	sessions_with(session, machine, BY_HOST, card->id)
		if (session->serial > 1 && session->joined > count && session->id.mount != mount)
			return !boot_is_known(machine, card);
	return false;
}

static struct boot_span boot_span_of(const struct machine *machine, const struct host_card *card)
{
	struct boot_span span = {UINT64_MAX, 0};

	sessions_with(session, machine, BY_HOST, card->id) {
		if (!card_same_boot(&session->card, card))
			continue;
		if (span.joined > session->joined)
			span.joined = session->joined;
		if (span.applied < session->report.applied)
			span.applied = session->report.applied;
	}
	return span;
}

static void clone_part(
	struct machine *machine, const struct host_card *twin, struct host_card clone)
{
	delete_pending_spare(machine, twin);
	delete_pending_spare(machine, &clone);
	sessions_all(session, machine)
		if (card_same_boot(&session->card, &clone))
			session->card.id = clone_id(&clone);
	table_index(machine);
}

/* Returns the oldest session of another boot that has run at the same time as the sender's, or NULL. */
static const struct session *twin_of(const struct machine *machine, const struct session *sender)
{
	const struct boot_span own = boot_span_of(machine, &sender->card);
	const struct session *twin = NULL;

	sessions_with(other, machine, BY_HOST, sender->card.id) {
		if (other->card.boot == sender->card.boot)
			continue;
		const struct boot_span theirs = boot_span_of(machine, &other->card);

		if (!(own.applied < theirs.joined || theirs.applied < own.joined))
			twin = other;
	}
	return twin;
}

/* Each round of the loop gives one clone a new id. The loop ends when the sender's boot overlaps with no other boot of
 * its host id, or has itself got a new id (rule "twins" in ../README.md). */
void boots_compare(struct machine *machine, const struct session *sender)
{
	for (const struct session *twin; (twin = twin_of(machine, sender));) {
		if (boot_span_of(machine, &sender->card).joined <
			boot_span_of(machine, &twin->card).joined) {
			clone_part(machine, &sender->card, twin->card);
		} else {
			clone_part(machine, &twin->card, sender->card);
			return;
		}
		/* Avoid an endless loop if clone_id() has returned the same id. */
		if (twin->card.id == sender->card.id)
			return;
	}
}
