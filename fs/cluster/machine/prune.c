/* Removes ended sessions from machine::sessions, so that this table does not grow as hosts come and go. See machine.h.
 *
 * A removed session leaves a short record, a tombstone, until a minute after its end, or until there are more than
 * TOMBSTONES records. Once a session is forgotten entirely, the cluster must reject a join whose sender had not yet
 * seen that session end, see machine::forgotten. The minute gives a slow host time to load the state and join. */
#include "core/rules/hosts.h"
#include "core/state/denial.h"
#include "core/state/node.h"
#include "machine.h"

#define KEEP_NS (60000 * MS) /* how long a session is remembered after its end */
/* How long a host's last session may stay in the table after its end, for the status. */
#define KEEP_LAST_NS (86400000 * MS)
/* A join prunes the table so rarely that it checks, on average, fewer than twice this many ended sessions, see
 * prune_is_due(). */
#define PRUNE_SHARE 32

uint64_t gone_horizon(const struct machine *machine, bool superseded)
{
	uint64_t latest[GONE_KEPT] = {0}; /* in ascending order */

	sessions_all(session, machine) {
		size_t at = 0;

		if (session->ended <= latest[0] ||
			session_is_superseded(machine, session) != superseded)
			continue;
		for (; at + 1 < GONE_KEPT && latest[at + 1] < session->ended; at++)
			latest[at] = latest[at + 1];
		latest[at] = session->ended;
	}
	return latest[0];
}

static void session_use(void *machine, uint32_t number)
{
	struct session *session = session_numbered(machine, number);

	if (session)
		session->in_use = true;
}

/* Marks as in use the sessions whose host name a future audit line needs: those that asked for a break that is still
 * pending, and those with writes or denials that are not logged yet. */
static void authors_use(struct machine *machine)
{
	array_each(pending, &machine->pending_breaks)
		session_use(machine, pending->host);
	for (const struct node *node = node_after(machine->engine, NODE_ROOTS); node;
		node = node_after(machine->engine, node->number))
		if (node->changes)
			session_use(machine, node->writer.host);
	denials_hosts(machine->engine, session_use, machine);
}

/* Returns true if the host of the session `last` has a live session, or one that is still in use, for example by a
 * lease or a file. The cluster then needs the host's last session to tell a clone from a reboot. */
static bool host_matters(const struct machine *machine, const struct session *last)
{
	sessions_with(session, machine, BY_HOST, last->card.id)
		if ((!session->ended || session->in_use) &&
			card_same_host(&session->card, &last->card))
			return true;
	return false;
}

/* Returns true if a session stays in the table. An ended session that is not in use stays for a limited time, and only
 * if it is among the latest to end, or is the last session of a host that still matters (rule "tombstone"
 * in ../README.md). `horizons` has the results of gone_horizon(), indexed by its argument `superseded`. */
static bool session_stays(
	const struct machine *machine, const struct session *session, const uint64_t horizons[2])
{
	if (!session->ended || session->in_use)
		return true;
	const bool superseded = session_is_superseded(machine, session);

	return machine->now.mono_ns < session->last_ns + (superseded ? KEEP_NS : KEEP_LAST_NS) &&
		(session->ended >= horizons[superseded] ||
			(!superseded && host_matters(machine, session)));
}

static void ended_forget(struct machine *machine, uint64_t ended)
{
	if (machine->forgotten < ended)
		machine->forgotten = ended;
}

static void session_bury(struct machine *machine, const struct session *session)
{
	const struct tombstone tombstone = {
		session->id, session->serial, session->joined, session->ended, session->last_ns};

	if (machine->now.mono_ns >= session->last_ns + KEEP_NS)
		ended_forget(machine, session->ended);
	else
		array_add(&machine->tombstones, tombstone);
	machine->starved |= machine->tombstones.failed;
}

void tombstones_prune(struct machine *machine)
{
	const size_t count = machine->tombstones.count;
	size_t gone = 0;

	for (; gone < count; gone++) {
		const struct tombstone *oldest = &machine->tombstones.at[gone];

		if (count - gone <= TOMBSTONES && machine->now.mono_ns < oldest->ended_ns + KEEP_NS)
			break;
		ended_forget(machine, oldest->ended);
	}
	array_shift(&machine->tombstones, gone);
}

const struct tombstone *tombstone_find(const struct machine *machine, struct session_id id)
{
	const struct tombstone *found = NULL;

	array_each(each, &machine->tombstones)
		if (each->id.mount == id.mount && each->id.ordinal >= id.ordinal &&
			(!found || each->id.ordinal < found->id.ordinal))
			found = each;
	return found;
}

unsigned tombstones_count(const struct machine *machine, uint64_t joined, uint64_t ended)
{
	unsigned count = 0;

	array_each(each, &machine->tombstones)
		count += each->joined < joined && each->ended >= ended;
	return count;
}

/* Returns true if the current join should prune the session table. Files and leases can keep many ended sessions in the
 * table, which makes pruning slow. The more there are, the fewer joins prune. */
static bool prune_is_due(const struct machine *machine)
{
	size_t ended = machine->sessions.count, period = 1;

	sessions_each(session, machine)
		ended--;
	while (2 * period * PRUNE_SHARE <= ended)
		period *= 2;
	return machine->last_number % period == 0;
}

void sessions_prune(struct machine *machine)
{
	uint64_t horizons[2] = {0};
	size_t left = 0;

	if (rules_of(machine)->departures) {
		if (!prune_is_due(machine))
			return;
		horizons[0] = gone_horizon(machine, false);
		horizons[1] = gone_horizon(machine, true);
		authors_use(machine);
	}
	hosts_in_use(machine->engine, session_use, machine);
	sessions_all(session, machine)
		session->stays = session_stays(machine, session, horizons);
	sessions_all(session, machine) {
		session->in_use = false;
		if (session->stays)
			machine->sessions.at[left++] = *session;
		else
			session_bury(machine, session);
	}
	machine->sessions.count = left;
	table_index(machine);
}
