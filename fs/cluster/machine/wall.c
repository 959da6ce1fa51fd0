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

/* A correction that would set the time of day back by this much or less is ignored. */
#define JITTER_MS 1000
/* Two measurements of the same period may differ by this much. */
#define SLACK_MS 200
/* If two hosts measure the period, they may also differ by 1 / DRIFT of its length. */
#define DRIFT 10
/* Tells leads_shift() to shift the leads however recently they were reported. */
#define ALL UINT64_MAX
#define VOTES 15
/* From version 2 of the rules on, the search for trusted leads stops after this many of the oldest live sessions. */
#define VOTERS 45

static int64_t ms_of(uint64_t ns)
{
	return (int64_t)(ns / MS);
}

static int64_t bounded(int64_t value, int64_t least, int64_t most)
{
	return value < least ? least : value > most ? most : value;
}

/* Returns true if `session` is in the group that `doubted` selects: the sessions in doubt, or the trusted ones. A
 * session in doubt is included only from its second batch on, because a delayed join has an outdated time. */
static bool is_counted(const struct session *session, bool doubted)
{
	return doubted ? session->doubt_ns && session->serial > 1 : !session->doubt_ns;
}

/* Returns true if `session` has sent no batch for two TTLs, and so is kept alive only by beats. Its lead may be a
 * second off, so it is left out of the median. */
static bool is_idle(const struct machine *machine, const struct session *session)
{
	return machine->now.mono_ns > session->last_ns + 2 * MS * session->card.ttl_ms &&
		rules_of(machine)->elders;
}

/* Returns the median of up to VOTES leads, from `sender` and the oldest live sessions. Uses the sessions in doubt if
 * `doubted` is true, and otherwise the trusted ones. Of two middle values it takes the lower (rule "cluster-time" in
 * ../README.md). */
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

/* Adds `ms` to the lead of each session whose last batch precedes batch number `before`, or whose lead is shifted
 * already (session::shift_ms). A positive `ms` skips the sessions in doubt, because their leads already include the
 * lost time. */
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

/* Returns the newest session of the joiner's boot that has a reliable lead, or NULL. Such a session is not in doubt,
 * and has committed a batch after its join. */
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

/* Returns true if a host's wall clock and CLOCK_BOOTTIME have advanced equally, within SLACK_MS, between the last
 * report of its session `last` and `batch`. */
static bool clocks_agree(const struct session *last, const struct batch *batch)
{
	return llabs(batch->report.wall_ms - last->report.wall_ms - passed_ms(last, batch)) <=
		SLACK_MS;
}

/* Returns how many ms the cluster's time has fallen behind the sender's wall clock since the last report of the session
 * `last`, or 0 if that is within SLACK_MS. The result is negative if `batch` was delayed, or if the cluster's time has
 * caught up on an earlier loss. */
static int64_t loss_of(
	const struct machine *machine, const struct session *last, const struct batch *batch)
{
	const int64_t lost_ms = batch->report.wall_ms + batch->waited_ms -
		ms_of(machine->now.mono_ns) - last->wall_lead_ms;

	return llabs(lost_ms) > SLACK_MS ? lost_ms : 0;
}

/* Returns how much the sender's lead has grown since the last report of the session `last`. It uses the two reports alone,
 * without the corrections of leads_shift(). If the lead has not grown, the sender saw no new outage, and loss_of() shows only
 * that an earlier correction by another host was too small. The caller must then not shift that host's lead, or the two
 * hosts would correct each other forever. */
static int64_t growth_of(
	const struct machine *machine, const struct session *last, const struct batch *batch)
{
	return batch->report.wall_ms + batch->waited_ms - last->report.wall_ms -
		(ms_of(machine->now.mono_ns) - ms_of(last->last_ns));
}

/* Returns the largest result of loss_of() that clock drift since the last report of the session `last` can explain. For
 * a join, at most one TTL of drift counts. Other batches have no such limit, because a session that sends only beats
 * may have drifted for a long time. */
static int64_t drift_of(const struct session *last, const struct batch *batch)
{
	const int64_t most_ms = batch->kind == BATCH_JOIN ? last->card.ttl_ms : LEAD_MAX;

	return SLACK_MS + bounded(passed_ms(last, batch), 0, most_ms) / DRIFT;
}

/* Returns a token that limits which cooldowns are shortened if the host of the session `last` reports an outage. The
 * cooldowns with lower tokens began before any outage that this host can report. */
static uint64_t dated_for(const struct machine *machine, const struct session *last)
{
	return last->report.applied < machine->unmeasured.count ? machine->unmeasured.dated
								: machine->dated;
}

/* Returns true if the sender's CLOCK_BOOTTIME has advanced further than the cluster's time since the last report of the
 * session `last`, which suggests an outage. */
static bool boot_clock_is_ahead(
	const struct machine *machine, const struct session *last, const struct batch *batch)
{
	const int64_t counted_ms = ms_of(machine->now.mono_ns) - ms_of(last->last_ns);

	return passed_ms(last, batch) + batch->waited_ms - counted_ms > SLACK_MS;
}

/* Saves the lowest dated_for() of the live sessions. That limit then applies to each host whose last report is from
 * before the current batch (rule "credit" in ../README.md). */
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

/* Makes up for an outage of `lost_ms` that a host has measured with both of its clocks: shifts the leads, and shortens
 * the cooldowns. `last` is the session with that host's previous report, and `before` is as in leads_shift().
 *
 * A cooldown is shortened only by time that has surely passed since its grant. A live session's measurement may include
 * earlier small losses of up to a second or a tenth of its TTL, so that much is deducted. An ended session may have
 * missed many such losses, so it shortens nothing. anchor_set() keeps other hosts from adding the same time again
 * (rule "credit" in ../README.md). */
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

/* Measures any outage before a join, by comparing the join with an earlier session of the same boot. If there is no
 * such session, or the host's clocks do not fit its report, the new session is put in doubt (rule "outage"
 * in ../README.md). */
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

/* Measures any outage before a batch that is not a join, and shifts the leads by it. `advance_ms` is how far the batch
 * has advanced the cluster's time. If that recovers time which was counted as lost, the leads are shifted back, but by
 * no more than the earlier shift. A result of false means that the batch was built before the last shift, so the lead
 * that it reports is outdated (rule "outage" in ../README.md). */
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
	/* Let future outages shorten the cooldowns that exist now. Skip this if a loss of more than JITTER_MS was
	 * taken for drift, because another host may still report that time as an outage. */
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

/* Returns true if a live host other than the joiner's has a trusted clock, and has applied at least `count` batches. */
static bool has_witness(const struct machine *machine, const struct session *joiner, uint64_t count)
{
	sessions_each(session, machine)
		if (!session->doubt_ns && session->report.applied >= count &&
			!card_same_host(&session->card, &joiner->card) &&
			!session_is_superseded(machine, session))
			return true;
	return false;
}

/* Trusts the clocks of the sender and of each other session in doubt that has sent a batch after its join, without
 * waiting for a trusted host to see those joins. If their median lead is ahead of the cluster's, the difference counts
 * as an outage and is added to the trusted leads. A median that is behind shifts nothing, because an outage can only
 * make the cluster's time of day fall behind. */
static void doubted_believe(struct machine *machine, struct session *sender, struct now before)
{
	const int64_t lead_ms = before.wall_ms - ms_of(before.mono_ns);

	leads_shift(machine, bounded(wall_lead(machine, sender, true) - lead_ms, 0, LEAD_MAX), ALL);
	sessions_each(session, machine)
		if (session == sender || is_counted(session, true))
			session->doubt_ns = 0;
}

/* Trusts the clock of `joiner`, and may lower its lead towards the median. The joiner took the cluster's time from the
 * log, and another host's answer to the join may have advanced that time. The joiner's lead is then too large by that
 * amount. */
static void doubt_end(struct machine *machine, struct session *joiner)
{
	const int64_t least_ms = joiner->report.wall_ms - ms_of(machine->now.mono_ns);
	const int64_t lead_ms = wall_lead(machine, joiner, false);

	if (least_ms < joiner->wall_lead_ms)
		joiner->wall_lead_ms = bounded(lead_ms, least_ms, joiner->wall_lead_ms);
	joiner->doubt_ns = 0;
}

/* Ends the doubt about each session that has sent a batch after its join, if a trusted host has seen that join. `seen`
 * is the last batch that any trusted host has applied. Later joins are skipped without a search, because hundreds of
 * sessions may be in doubt. */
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
