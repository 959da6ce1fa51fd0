/* Keeps a delayed request with the option `latest` from replacing a newer request of another host. See state.h,
 * and rule "latest" in ../README.md.
 *
 * Such a request replaces the same user's waiter that precedes it in the cluster's log. If a host stalls, its request
 * can reach the log after a newer one, and only the stalled host can tell. So this host notes when it learns of each
 * competing request (a rival). It fails its own request if it learned of a rival more than CLUSTER_TIE_MS after the
 * request was made. The rival may still be the older one, so the request fails with EIO and not as "superseded". */
#include <assert.h>
#include <sys/param.h>

#include "fs/cluster/requests/state.h"

/* Returns a hash of the user id and the lock names of `event`, which must be a claim with the option `latest`. */
static uint64_t rival_key(const struct event *event)
{
	const char *names = event->spec->names;

	assert(event_is_claim(event) && event->spec->latest);
	return hash_of((struct bytes){names, strlen(names)}) + event->who.uid;
}

/* Returns the row for `key`. If there is none, returns the row that was updated longest ago, which the caller may
 * reuse. */
static struct rival_row *row_of(struct rivals *rivals, uint64_t key)
{
	struct rival_row *oldest = rivals->rows;

	for (struct rival_row *row = rivals->rows; row < rivals->rows + RIVAL_ROWS; row++) {
		if (row->key == key)
			return row;
		if (row->seen_ns < oldest->seen_ns)
			oldest = row;
	}
	return oldest;
}

void rivals_miss(struct cluster *cluster, uint64_t seen_ns)
{
	struct rivals *rivals = &cluster->requests->rivals;

	rivals->missed_ns = MAX(rivals->missed_ns, seen_ns);
	rivals->due = true;
}

static void rival_add(struct cluster *cluster, uint64_t key, uint64_t seen_ns)
{
	struct rivals *rivals = &cluster->requests->rivals;
	struct rival_row *row = row_of(rivals, key);

	if (row->key != key) {
		rivals_miss(cluster, row->seen_ns);
		*row = (struct rival_row){.key = key};
	}
	row->seen_ns = MAX(row->seen_ns, seen_ns);
	rivals->due = true;
}

/* Returns true if the ticket's request has the option `latest` and is not in the log yet, and the log may already have
 * a newer rival. */
static bool is_overtaken(struct cluster *cluster, const struct ticket *ticket)
{
	struct rivals *rivals = &cluster->requests->rivals;

	if (ticket->race.step == RACE_NONE || ticket->state > TICKET_SENT)
		return false;
	const struct rival_row *row = row_of(rivals, ticket->race.key);

	return rivals->missed_ns > ticket->race.until_ns ||
		(row->key == ticket->race.key && row->seen_ns > ticket->race.until_ns);
}

void race_begin(struct cluster *cluster, struct ticket *ticket, const struct proposal *proposal)
{
	const uint64_t now_ns = cluster->now.boot_ns;
	const uint64_t until_ns = now_ns + CLUSTER_TIE_MS * MS - MIN(proposal->waited_ns, now_ns);
	/* Only the previous server knew when a resent request arrived, so any rival counts as newer. */
	const bool undated = proposal->resent && !proposal->waited_ns;

	ticket->race =
		(struct race){RACE_HELD, rival_key(&proposal->event), undated ? 0 : until_ns};
	cluster->requests->rivals.due = true;
}

void races_start(struct cluster *cluster)
{
	list_each(item, following, &cluster->requests->queue) {
		struct race *race = &container_of(item, struct ticket, line)->race;

		if (race->step == RACE_HELD)
			race->step = RACE_RUNNING;
	}
}

/* Handles this host's own request `number` as it enters the log. Fails the request if a newer rival may precede it,
 * which rivals_run() may not have checked yet. Otherwise later rivals no longer affect the request. */
static void race_end(struct cluster *cluster, uint64_t number)
{
	struct ticket *ticket = ticket_find(cluster, number);

	if (ticket && is_overtaken(cluster, ticket))
		ticket_abort(cluster, ticket, ERR_LOG);
	else if (ticket)
		ticket->race.step = RACE_NONE;
}

void rivals_note(struct cluster *cluster, const struct session *sender, const struct event *event,
	uint64_t seen_ns)
{
	if (sender->id.mount == cluster->membership->mount)
		race_end(cluster, claim_number(event->id));
	else
		rival_add(cluster, rival_key(event), seen_ns);
}

/* The check waits until this host may grant. Until then the host sends no requests, and may not know which of its
 * requests are in the log already. */
void rivals_run(struct cluster *cluster)
{
	struct rivals *rivals = &cluster->requests->rivals;
	struct ticket *ticket;

	if (!rivals->due || !own_may_grant(cluster))
		return;
	rivals->due = false;
	tickets_each(ticket, cluster)
		if (is_overtaken(cluster, ticket))
			ticket_abort(cluster, ticket, ERR_LOG);
}
