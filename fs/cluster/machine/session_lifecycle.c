/* Begins and ends sessions, and advances the cluster's time with each batch. See machine.h. */
#include <stdio.h>

#include "core/rules/hosts.h"
#include "machine.h"

#define NUMBERS ((1U << 19) - 1) /* the highest session number that fits into a claim's id */

bool session_is_elder(const struct machine *machine, const struct session *session)
{
	unsigned elders = 0;

	if (!rules_of(machine)->elders)
		return !session->ended;
	sessions_each(older, machine) {
		if (session_is_superseded(machine, older))
			continue;
		if (older == session || ++elders == ELDERS)
			return older == session;
	}
	return false;
}

bool sessions_are_elders(const struct machine *machine)
{
	unsigned count = 0;

	sessions_each(session, machine)
		if (++count > ELDERS)
			return !rules_of(machine)->elders;
	return true;
}

/* Returns the highest cluster time that a batch of `session` may report, so that a wrong clock cannot advance the time
 * far. Under version 1 of the rules every host commits within its TTL, so the limit is one TTL after the session's last
 * batch. In later versions an idle host may send only beats. The limit is then the cluster's current time plus the TTL
 * of this session or of the oldest one, whichever is longer. */
static uint64_t time_most(const struct machine *machine, const struct session *session)
{
	const uint64_t ttl_ns = session->card.ttl_ms * MS;
	const uint64_t eldest_ns = session_after(machine, NULL)->card.ttl_ms * MS;

	if (!rules_of(machine)->elders)
		return session->last_ns + ttl_ns;
	return machine->now.mono_ns + (ttl_ns > eldest_ns ? ttl_ns : eldest_ns);
}

/* Advances the cluster's time to the moment at which `batch` was sent, and returns that moment. time_most() and
 * machine::anchor limit the advance. A join advances nothing, because its sender does not know the cluster's time yet
 * (rule "cluster-time" in ../README.md). */
static uint64_t time_advance(
	struct machine *machine, const struct session *session, const struct batch *batch)
{
	const uint64_t most_ns = time_most(machine, session);
	struct now *now = &machine->now;
	uint64_t time_ns = batch->kind == BATCH_JOIN
		? now->mono_ns
		: batch->report.time_ns + batch->waited_ms * MS;

	if (time_ns > most_ns)
		time_ns = most_ns;
	if (batch->report.applied < machine->anchor.count &&
		time_ns > machine->anchor.time_ns + AHEAD_NS)
		time_ns = machine->anchor.time_ns + AHEAD_NS;
	if (time_ns > now->mono_ns)
		now->mono_ns = now->boot_ns = time_ns;
	return time_ns;
}

/* Drops the outcomes that the session's host has reported as passed on to its processes. */
static void outcomes_prune(struct session *session)
{
	struct outcomes *outcomes = &session->outcomes;
	size_t given = 0;

	while (given < outcomes->count && outcomes->at[given].count <= session->report.settled)
		given++;
	array_shift(outcomes, given);
}

static void report_take(struct machine *machine, struct session *session, const struct batch *batch)
{
	session->serial++;
	session->ephemeral |= batch->ephemeral && rules_of(machine)->departures;
	session->report = batch->report;
	session->last = machine->count;
	session->beat_report = (struct beat_report){0};
	session->last_ns = machine->now.mono_ns;
	session->pins.len = 0;
	if (batch->pins.len)
		text_add(&session->pins, batch->pins.data, batch->pins.len);
	machine->starved |= session->pins.failed;
	outcomes_prune(session);
}

static void join_log(struct machine *machine, struct session *session)
{
	if (session->unlogged)
		machine_log(machine, RECORD_JOIN, session->number, "");
	session->unlogged = false;
	session->doubt_ns = 0;
}

static void joins_log(struct machine *machine)
{
	if (machine->joins_logged)
		return;
	machine->joins_logged = true;
	sessions_each(session, machine) {
		if (session->doubt_ns)
			machine->joins_logged = false;
		else
			join_log(machine, session);
	}
}

void session_hear(struct machine *machine, struct session *session, const struct batch *batch)
{
	const struct now before = machine->now;

	wall_hear(machine, session, batch, time_advance(machine, session, batch), before);
	if (batch->kind != BATCH_GONE)
		report_take(machine, session, batch);
	if (rules_of(machine)->twins)
		boots_compare(machine, session);
	if (!rules_of(machine)->outages)
		return;
	wall_agree(machine, session, batch, before);
	if (batch->kind != BATCH_JOIN)
		joins_log(machine);
}

/* Marks a session as ended and logs that. The caller must still end the session's holds and waits. */
static void session_close(struct machine *machine, struct session *session, const char *why)
{
	join_log(machine, session);
	table_unlink(machine, session);
	session->ended = machine->count;
	session->last_ns = machine->now.mono_ns;
	array_finish(&session->outcomes);
	text_finish(&session->pins);
	machine_log(machine, RECORD_GONE, session->number, why);
	delete_pending_depart(machine, session);
}

/* A batch may be committed long after its host has given up, so only a batch that was built after a grant confirms that
 * grant. A host that knows only version 1 or 2 of the rules answers its process after any batch, so for that host the
 * session's last batch counts (rules "confirmed-lease" and "confirmed-cooldown" in ../README.md). */
uint64_t session_confirmed(const struct session *session)
{
	return rules_row(session->report.rules)->confirmations ? session->report.applied
							       : session->last;
}

/* Withdraws the leases and cooldowns that were granted to `host` after batch number `confirmed`. The host has not
 * answered those requests, so no process has such a lease, and no job has run under such a cooldown. */
static void grants_withdraw(
	struct machine *machine, uint32_t host, const struct outcomes *outcomes, uint64_t confirmed)
{
	array_each(outcome, outcomes)
		if (outcome->count > confirmed)
			machine_step(machine,
				&(struct event){.kind = EVENT_WITHDRAW,
					.id = claim_id(host, outcome->ticket),
					.reason = REASON_GONE});
}

/* From version 3 of the rules on, the session's waits end first, so that a withdrawal cannot grant a lock to one of
 * them. Its holds end last, because a hold's cooldown can be withdrawn only while the hold exists. */
void session_end(struct machine *machine, struct session *session, const char *why)
{
	struct event event = {
		.kind = EVENT_STOP, .who.process.host = session->number, .reason = REASON_GONE};
	struct outcomes outcomes = session->outcomes;
	const bool confirms = rules_of(machine)->confirmations;

	session->outcomes = (struct outcomes){0};
	session_close(machine, session, why);
	if (confirms) {
		machine_step(machine, &event);
		grants_withdraw(machine, session->number, &outcomes, session_confirmed(session));
	}
	event.kind = EVENT_GONE;
	machine_step(machine, &event);
	if (!confirms)
		grants_withdraw(machine, session->number, &outcomes, session->last);
	array_finish(&outcomes);
}

/* Returns true if a join must be ignored: its mount may already have had this session or a later one, or its sender
 * does not know the rules in force. etcd only checks that the session's key is absent, so it can commit a delayed copy
 * of a join after that session has ended (rule "serial" in ../README.md). */
static bool join_is_stale(const struct machine *machine, const struct batch *batch)
{
	sessions_with(session, machine, BY_MOUNT, batch->sender.mount)
		if (session->id.ordinal >= batch->sender.ordinal)
			return true;
	return tombstone_find(machine, batch->sender) ||
		batch->report.applied < machine->forgotten ||
		batch->report.rules < rules_version(machine);
}

uint64_t longest_ttl_ns(const struct machine *machine)
{
	uint64_t ttl_ms = 0;

	sessions_all(session, machine)
		if (ttl_ms < session->card.ttl_ms)
			ttl_ms = session->card.ttl_ms;
	return ttl_ms * MS;
}

/* Handles the restore of etcd that `reporter` has reported: begins `epoch`, and ends all other sessions. The lost
 * batches may have granted holds that last for another TTL, so nothing is granted for that long. All waits end before
 * the holds, so that no waiter gets a freed lock (rule "restore" in ../README.md). */
static void restore_apply(struct machine *machine, const struct session *reporter, uint32_t epoch)
{
	const uint64_t until_ns = machine->now.mono_ns + longest_ttl_ns(machine);
	char detail[DETAIL_MAX + 1];

	snprintf(detail, sizeof(detail), "restored,epoch=%u", epoch % EPOCH_RESTORES);
	machine_log(machine, RECORD_RECOVER, reporter->number, detail);
	machine_begin_epoch(machine, epoch);
	if (machine->quiet_ns < until_ns)
		machine->quiet_ns = until_ns;
	sessions_each(session, machine)
		if (session != reporter)
			session_close(machine, session, "restored");
	/* End the waits of all hosts in one step. Otherwise the end of one host's wait could grant the lock to another
	 * host's waiter. */
	if (rules_of(machine)->joint_stops)
		machine_step(machine, &(struct event){.kind = EVENT_STOP, .everywhere = true});
	for (int pass = 0; pass < 2; pass++)
		sessions_all(session, machine)
			if (session->ended == machine->count)
				machine_step(machine,
					&(struct event){.kind = pass ? EVENT_GONE : EVENT_STOP,
						.who.process.host = session->number,
						.reason = REASON_GONE});
}

struct session *session_begin(struct machine *machine, const struct batch *batch)
{
	struct session fresh = {.id = batch->sender,
		.card = batch->card,
		.joined = machine->count,
		.last_ns = machine->now.mono_ns,
		.unlogged = true};
	struct session *session;

	if (join_is_stale(machine, batch))
		return NULL;
	if (rules_of(machine)->twins)
		fresh.card.id = boot_host_id(machine, &fresh.card);
	sessions_prune(machine);
	do
		fresh.number = machine->last_number = machine->last_number % NUMBERS + 1;
	while (session_numbered(machine, fresh.number));
	array_add(&machine->sessions, fresh);
	if ((machine->starved |= machine->sessions.failed))
		return NULL;
	session = &machine->sessions.at[machine->sessions.count - 1];
	table_link(machine, session);
	machine->joins_logged = false;
	session_hear(machine, session, batch);
	if (batch->epoch > machine->epoch)
		restore_apply(machine, session, batch->epoch);
	sessions_each(earlier, machine)
		if (earlier != session && earlier->id.mount == session->id.mount)
			session_end(machine, earlier, "expired");
	joins_log(machine);
	if (session->ephemeral)
		delete_pending_spare(machine, &session->card);
	delete_pending_reboot(machine, session);
	return session;
}

/* Gives max_jobs the default of the version that the rules have just risen to, unless a host has chosen another value
 * than the earlier default. Rules without records of jobs had no value. This takes a separate audit line, because an
 * older host still writes the line for the rise and must get the same bytes (rule "jobs" in ../README.md). */
static void max_jobs_raise(struct machine *machine, bool had_jobs)
{
	struct settings settings = *hosts_settings(machine->engine);
	uint32_t *user = &settings.limits.user[LIMIT_JOBS];
	uint32_t *total = &settings.limits.total[LIMIT_JOBS];
	const bool more = rules_of(machine)->more_watches;

	if (had_jobs && !(more && *user == JOBS_OF_USER && *total == JOBS_OF_ALL))
		return;
	*user = more ? WATCHES_OF_USER : JOBS_OF_USER;
	*total = more ? WATCHES_OF_ALL : JOBS_OF_ALL;
	machine_step(machine, &(struct event){.kind = EVENT_SETTINGS, .settings = &settings});
}

/* The version is one of the engine's settings, so all hosts switch at the same batch (rule "settings"
 * in ../README.md). */
void rules_raise(struct machine *machine)
{
	struct settings settings = *hosts_settings(machine->engine);
	const struct rules *before = rules_of(machine);
	uint32_t known = UINT32_MAX;

	sessions_each(session, machine) {
		if (session->report.rules < known)
			known = session->report.rules;
		if (known <= settings.rules)
			return;
	}
	if (known == UINT32_MAX)
		return;
	settings.rules = known;
	machine_step(machine, &(struct event){.kind = EVENT_SETTINGS, .settings = &settings});
	unmeasured_note(machine); /* the older rules may have missed an outage */
	/* A new cluster gets all limits from its first host. */
	if (machine->configured && rules_of(machine)->jobs && !before->more_watches)
		max_jobs_raise(machine, before->jobs);
}
