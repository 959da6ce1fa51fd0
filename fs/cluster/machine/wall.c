/* Computes the cluster's time of day. See machine.h.
 *
 * A host's lead is its wall clock minus the cluster's monotonic time. The time of day is the cluster's time plus the
 * median of the hosts' leads, so one wrong clock is outvoted.
 *
 * The cluster's time stands still during an outage, so all leads are too small afterwards. The first host that is back
 * measures the outage with its wall clock and CLOCK_BOOTTIME, and the cluster adds that length to all leads.
 *
 * A freshly booted host cannot measure an outage, and its clock may be wrong. So its session is "in doubt" until
 * another host has seen its join. Until then, its lead is left out of the median, and its join is not written to the
 * audit log. If no host responds, the others must be down, and the cluster trusts the new host's clock. */
#include <stdlib.h>

#include "core/rules/cooldown.h"
#include "machine.h"

#define JITTER_MS 1000 /* the wall time does not go back by less than this */
#define SLACK_MS 200   /* two measures of the same time may differ by this, */
#define DRIFT 10       /* and those of two hosts also by this part of it */
#define ALL UINT64_MAX /* see leads_shift() */
#define VOTES 15
#define VOTERS 45 /* the oldest sessions, among which the votes are sought */

static int64_t ms_of(uint64_t ns)
{
	return (int64_t)(ns / MS);
}

static int64_t bounded(int64_t value, int64_t least, int64_t most)
{
	return value < least ? least : value > most ? most : value;
}

/* A join that has landed late has an old time, so a session in doubt counts from its second batch on. */
static bool is_counted(const struct session *session, bool doubted)
{
	return doubted ? session->doubt_ns && session->serial > 1 : !session->doubt_ns;
}

/* The lead of a session that lives on beats may be a second off, so it has no vote. */
static bool is_idle(const struct machine *machine, const struct session *session)
{
	return machine->now.mono_ns > session->last_ns + 2 * MS * session->card.ttl_ms &&
		rules_of(machine)->elders;
}

/* Returns the median lead of the sessions that are in doubt, or of the others. Of two in the middle it takes the earlier.
 * Rule "cluster-time". */
static int64_t wall_lead(const struct machine *machine, const struct session *sender, bool doubted)
{
	int64_t leads[VOTES] = {sender->wall_lead_ms};
	size_t count = doubted || !sender->doubt_ns;
	size_t left = doubted || !rules_of(machine)->elders ? SIZE_MAX : VOTERS;

	sessions_each(session, machine) {
		size_t at = count;

		if (count == VOTES || left-- == 0)
			break;
		if (session == sender || !is_counted(session, doubted) ||
			is_idle(machine, session) || session_is_superseded(machine, session))
			continue;
		for (count++; at > 0 && leads[at - 1] > session->wall_lead_ms; at--)
			leads[at] = leads[at - 1];
		leads[at] = session->wall_lead_ms;
	}
	return count ? leads[(count - 1) / 2] : sender->wall_lead_ms;
}

static void wall_set(struct machine *machine, const struct session *sender)
{
	struct now *now = &machine->now;
	const int64_t wall_ms = ms_of(now->mono_ns) + wall_lead(machine, sender, false);

	if ((uint64_t)wall_ms > WALL_MAX)
		return;
	if (wall_ms > now->wall_ms || wall_ms < now->wall_ms - JITTER_MS)
		now->wall_ms = wall_ms;
}

/* Shifts the leads that were reported before a count, also if a late batch has followed. Those of the sessions in doubt have
 * the lost time already. */
static void leads_shift(struct machine *machine, int64_t ms, uint64_t before)
{
	if (ms == 0)
		return;
	machine->shifted = machine->count;
	sessions_all(session, machine) {
		if ((session->doubt_ns && ms > 0) ||
			(session->last >= before && !session->shift_ms))
			continue;
		session->wall_lead_ms = bounded(session->wall_lead_ms + ms, -LEAD_MAX, LEAD_MAX);
		session->shift_ms = bounded(session->shift_ms + ms, 0, LEAD_MAX);
	}
}

/* Returns the session with the last lead that this boot has measured, or NULL. */
static const struct session *measured_last(
	const struct machine *machine, const struct session *joiner)
{
	sessions_with(session, machine, BY_HOST, joiner->card.id)
		if (card_same_boot(&session->card, &joiner->card) && session->serial > 1 &&
			!session->doubt_ns)
			return session;
	return NULL;
}

static int64_t passed_ms(const struct session *last, const struct batch *batch)
{
	return ms_of(batch->report.sent_ns) - ms_of(last->report.sent_ns);
}

/* Returns true if neither of a host's clocks has jumped since its last report. */
static bool clocks_agree(const struct session *last, const struct batch *batch)
{
	return llabs(batch->report.wall_ms - last->report.wall_ms - passed_ms(last, batch)) <=
		SLACK_MS;
}

/* Returns the time that the cluster has lost since that report. It is negative if the batch is old, or if the cluster has
 * made up for lost time. */
static int64_t loss_of(
	const struct machine *machine, const struct session *last, const struct batch *batch)
{
	const int64_t lost_ms = batch->report.wall_ms + batch->waited_ms -
		ms_of(machine->now.mono_ns) - last->wall_lead_ms;

	return llabs(lost_ms) > SLACK_MS ? lost_ms : 0;
}

/* Returns by how much a host's lead has grown since that report, whatever was shifted meanwhile. Without growth, a loss is only
 * the error of another host's shift. That host's own lead must then stay, or it would shift again, and so on for ever. */
static int64_t growth_of(
	const struct machine *machine, const struct session *last, const struct batch *batch)
{
	return batch->report.wall_ms + batch->waited_ms - last->report.wall_ms -
		(ms_of(machine->now.mono_ns) - ms_of(last->last_ns));
}

/* Returns the largest loss that the drift of clocks explains. A session that lives on beats may have drifted for long. */
static int64_t drift_of(const struct session *last, const struct batch *batch)
{
	const int64_t most_ms = batch->kind == BATCH_JOIN ? last->card.ttl_ms : LEAD_MAX;

	return SLACK_MS + bounded(passed_ms(last, batch), 0, most_ms) / DRIFT;
}

/* Returns the token below which cooldowns are older than any time that this session may report as lost. */
static uint64_t dated_for(const struct machine *machine, const struct session *last)
{
	return last->report.applied < machine->unmeasured.count ? machine->unmeasured.dated
								: machine->dated;
}

/* Returns true if a host's CLOCK_BOOTTIME says that time was lost since its last report. */
static bool boot_clock_is_ahead(
	const struct machine *machine, const struct session *last, const struct batch *batch)
{
	const int64_t counted_ms = ms_of(machine->now.mono_ns) - ms_of(last->last_ns);

	return passed_ms(last, batch) + batch->waited_ms - counted_ms > SLACK_MS;
}

/* Rule "credit". */
void unmeasured_note(struct machine *machine)
{
	uint64_t dated = machine->dated;

	if (!rules_of(machine)->unmeasured)
		return;
	sessions_each(session, machine)
		if (dated_for(machine, session) < dated)
			dated = dated_for(machine, session);
	machine->unmeasured = (struct unmeasured){machine->count, dated};
}

/* Makes up for time that a host has measured as lost, with both of its clocks. `last` has its previous report.
 *
 * Cooldowns get the credit only for time that has surely passed since their grant. A session that has ended may have missed many
 * small losses before that, and a live one up to a second or a tenth of its TTL. The anchor keeps other hosts from bringing the
 * same time back. Rule "credit". */
static void loss_note(
	struct machine *machine, const struct session *last, int64_t lost_ms, uint64_t before)
{
	const int64_t sure_ms = lost_ms - bounded(last->card.ttl_ms / DRIFT, JITTER_MS, LEAD_MAX);

	leads_shift(machine, lost_ms, before);
	if (rules_of(machine)->credits && before == ALL && !last->ended && sure_ms > 0 &&
		cooldowns_credit(machine->engine, dated_for(machine, last),
			(uint64_t)bounded(sure_ms, 0, (int64_t)WALL_MAX) * MS))
		anchor_set(machine, 0);
}

/* Rule "outage". */
static void join_measure(struct machine *machine, struct session *joiner, const struct batch *batch)
{
	const struct session *last = measured_last(machine, joiner);
	const int64_t lost_ms = last ? loss_of(machine, last, batch) : 0;

	if (last && clocks_agree(last, batch) && lost_ms >= -drift_of(last, batch)) {
		if (lost_ms > 0)
			loss_note(machine, last, lost_ms, ALL);
		return;
	}
	joiner->doubt_ns = machine->now.mono_ns + joiner->card.ttl_ms * MS / JOIN_SYNC_DIVISOR;
	if (llabs(batch->report.wall_ms + batch->waited_ms - machine->now.wall_ms) > JITTER_MS)
		unmeasured_note(machine);
}

/* A host that has kept its session may bring lost time back. That undoes a shift, and no more. Returns false if the batch
 * was made before the last shift, so that its own lead is out of date. Rule "outage". */
static bool batch_measure(struct machine *machine, const struct session *sender,
	const struct batch *batch, int64_t advance_ms)
{
	const bool current = batch->report.applied >= machine->shifted;
	const int64_t lost_ms = loss_of(machine, sender, batch);

	if (!clocks_agree(sender, batch) && boot_clock_is_ahead(machine, sender, batch))
		unmeasured_note(machine);
	if (sender->doubt_ns || !clocks_agree(sender, batch))
		return true;
	const bool is_loss = lost_ms > drift_of(sender, batch);

	if (is_loss)
		loss_note(machine, sender, lost_ms,
			growth_of(machine, sender, batch) > SLACK_MS ? ALL : machine->shifted);
	else
		leads_shift(machine, bounded(lost_ms, -bounded(advance_ms, 0, sender->shift_ms), 0),
			ALL);
	/* Another host may still report the time that this one takes for drift. */
	if (rules_of(machine)->credits && batch->report.applied >= machine->anchor.count &&
		(is_loss || lost_ms <= JITTER_MS))
		machine->dated = machine_next_token(machine);
	return current;
}

void wall_hear(struct machine *machine, struct session *sender, const struct batch *batch,
	uint64_t time_ns, struct now before)
{
	const int64_t lead_ms = batch->report.wall_ms + batch->waited_ms - ms_of(time_ns);

	if (!rules_of(machine)->outages) {
		sender->wall_lead_ms = lead_ms;
		wall_set(machine, sender);
		return;
	}
	if (batch->kind == BATCH_JOIN)
		join_measure(machine, sender, batch);
	else if (!batch_measure(
			 machine, sender, batch, ms_of(machine->now.mono_ns - before.mono_ns)))
		return;
	sender->wall_lead_ms = lead_ms;
	sender->shift_ms = 0;
}

/* Returns true if another host has a vote, and has applied so many batches. */
static bool has_witness(const struct machine *machine, const struct session *joiner, uint64_t count)
{
	sessions_each(session, machine)
		if (!session->doubt_ns && session->report.applied >= count &&
			!card_same_host(&session->card, &joiner->card) &&
			!session_is_superseded(machine, session))
			return true;
	return false;
}

/* An outage only makes the cluster's time of day early. So a clock that is behind shifts nothing. */
static void doubted_believe(struct machine *machine, struct session *sender, struct now before)
{
	const int64_t lead_ms = before.wall_ms - ms_of(before.mono_ns);

	leads_shift(machine, bounded(wall_lead(machine, sender, true) - lead_ms, 0, LEAD_MAX), ALL);
	sessions_each(session, machine)
		if (session == sender || is_counted(session, true))
			session->doubt_ns = 0;
}

/* The joiner took its time from the log, and the answer may have advanced that. Its lead is too large by as much. */
static void doubt_end(struct machine *machine, struct session *joiner)
{
	const int64_t least_ms = joiner->report.wall_ms - ms_of(machine->now.mono_ns);
	const int64_t lead_ms = wall_lead(machine, joiner, false);

	if (least_ms < joiner->wall_lead_ms)
		joiner->wall_lead_ms = bounded(lead_ms, least_ms, joiner->wall_lead_ms);
	joiner->doubt_ns = 0;
}

/* Hundreds of joins may wait for an answer. Only those that a host with a vote has seen can have a witness. */
static void doubts_end(struct machine *machine)
{
	uint64_t seen = 0;

	sessions_each(session, machine)
		if (!session->doubt_ns && seen < session->report.applied)
			seen = session->report.applied;
	sessions_each(session, machine) {
		if (!is_counted(session, true) || seen < session->joined ||
			!has_witness(machine, session, session->joined))
			continue;
		doubt_end(machine, session);
		if (seen < session->report.applied)
			seen = session->report.applied;
	}
}

void wall_agree(struct machine *machine, struct session *sender, const struct batch *batch,
	struct now before)
{
	if (!machine->joins_logged)
		doubts_end(machine);
	if (sender->doubt_ns &&
		(machine->now.mono_ns >= sender->doubt_ns || batch->epoch > machine->epoch ||
			!has_witness(machine, sender, 0)))
		doubted_believe(machine, sender, before);
	wall_set(machine, sender);
}

int64_t wall_estimate(const struct machine *machine, const struct session *own, struct now local)
{
	const int64_t boot_ms = ms_of(local.boot_ns) - ms_of(own->report.sent_ns);
	const int64_t wall_ms = local.wall_ms - own->report.wall_ms;
	const int64_t ahead_ms =
		ms_of(machine->now.mono_ns) + own->wall_lead_ms - machine->now.wall_ms;

	return own->report.wall_ms + (boot_ms < wall_ms ? boot_ms : wall_ms) - ahead_ms;
}
