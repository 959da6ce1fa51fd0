/* Watches the log, and feeds each batch to the machine exactly once. See replica.h.
 *
 * A watch begins with the last batch that was applied. If it does not, or if etcd has compacted that revision, a bridge takes
 * over. A watch that is silent while a batch is expected or a process waits is checked by a probe, which reads the newest version of the log's
 * key. */
#include <syslog.h>

#include "core/rules/hosts.h"
#include "fs/carry/barrier.h"
#include "fs/cluster/replica.h"

#define DRIFT 10               /* two clocks differ by at most this part of the time */
#define STARVED_NS (100 * MS)  /* until a host without memory loads again */
#define BUSY_NS (1000 * MS)    /* a large event may stall for so long */
#define SLOW_NS (50 * MS)      /* a watch may be so much slower than a probe */
#define START_NS (300 * MS)    /* or so much at its start: etcd serves old revisions every 100 ms */
#define LARGE_BYTES (64 << 10) /* a batch that is costly to repeat */
#define LINES_BYTES (1 << 20)

struct machine *followed(const struct cluster *cluster)
{
	if (cluster->own.phase == PHASE_ENDED)
		return NULL;
	if (cluster->load.step == LOAD_NONE)
		return cluster->machine;
	return cluster->load.step == LOAD_REPLAY ? cluster->load.machine : NULL;
}

void audit_flush(struct cluster *cluster)
{
	struct text *lines = &cluster->audit.lines;

	if (lines->len == 0)
		return;
	cluster->ops.lines(cluster->ops.context, (struct bytes){lines->data, lines->len},
		&cluster->audit.head, cluster->audit.gap);
	lines->len = 0;
	cluster->audit.gap = false;
	if (cluster->membership->lasting.disowned) {
		cluster->membership->lasting.disowned = false;
		cluster->ops.remember(cluster->ops.context);
	}
}

/* A replay brings lines again that the audit log has already. */
static void line_take(void *context, struct bytes line, const struct chain_head *head)
{
	struct cluster *cluster = context;
	const struct chain_head *last = &cluster->audit.head;
	const bool gap = head->seq != last->seq + 1;

	if (head->seq == last->seq && strcmp(head->h, last->h) != 0)
		cluster->load.other_line = true;
	if (head->seq <= last->seq || cluster->load.other_line)
		return;
	if (gap || cluster->audit.lines.len > LINES_BYTES)
		audit_flush(cluster);
	cluster->audit.lines.failed = false;
	text_add(&cluster->audit.lines, line.data, line.len);
	if (cluster->audit.lines.failed) {
		followed(cluster)->starved = true;
		return;
	}
	cluster->audit.gap |= gap;
	cluster->audit.head = *head;
}

static void outcome_take(
	void *context, const struct session *session, const struct outcome *outcome)
{
	struct cluster *cluster = context;

	if (cluster->load.step == LOAD_NONE && session->number == cluster->own.number &&
		cluster->own.phase != PHASE_FENCING)
		tickets_decide(cluster, outcome);
}

static void watch_again(struct cluster *cluster, unsigned member, uint64_t delay_ns)
{
	if (cluster->now.boot_ns + delay_ns >= cluster->watch.due_ns)
		return;
	cluster->watch.due_ns = cluster->now.boot_ns + delay_ns;
	cluster->watch.member = member % cluster->config.members;
}

void follow_again(struct cluster *cluster, unsigned member)
{
	watch_again(cluster, member, 0);
}

static void probe_begin(struct cluster *cluster)
{
	cluster->watch.probed = followed(cluster)->count;
	errand_begin(cluster, &cluster->watch.probe, 0);
}

void follow_begin(struct cluster *cluster)
{
	followed(cluster)->listener = (struct machine_listener){line_take, outcome_take, cluster};
	cluster->watch.due_ns = NEVER;
	watch_again(cluster, cluster->member, 0);
	probe_begin(cluster);
}

/* See machine::anchor. */
static void lead_limit(struct cluster *cluster)
{
	struct membership *membership = cluster->membership;
	const struct machine *machine = cluster->machine;
	const int64_t most_ns = (int64_t)(machine->now.mono_ns + AHEAD_NS - cluster->now.boot_ns);
	const bool own = machine->anchor.host == cluster->own.number;

	if (machine->anchor.count > membership->count + own && membership->lead_ns > most_ns)
		membership->lead_ns = most_ns;
}

/* A host that lives on beats does not set the cluster's time, so a fast clock would run away from it. A batch that was
 * long on its way takes no more of the lead than drift explains. */
static void lead_trim(struct cluster *cluster)
{
	const struct session *own = own_session(cluster);
	const int64_t drift_ns =
		(int64_t)(cluster->now.boot_ns - cluster->watch.applied_ns) / DRIFT;
	const int64_t over_ns = cluster->membership->lead_ns -
		(int64_t)(cluster->machine->now.mono_ns + AHEAD_NS / 2 - cluster->now.boot_ns);

	if (over_ns > 0 && own && !session_is_elder(cluster->machine, own))
		cluster->membership->lead_ns -= over_ns < drift_ns ? over_ns : drift_ns;
}

void follow_remember(struct cluster *cluster)
{
	struct membership *membership = cluster->membership;

	if (membership->lasting.epoch < cluster->machine->epoch) {
		membership->lasting.epoch = cluster->machine->epoch;
		cluster->ops.remember(cluster->ops.context);
	}
	lead_limit(cluster);
	in_this_order();
	membership->count = 0;
	in_this_order();
	membership->history = cluster->machine->history;
	in_this_order();
	membership->count = cluster->machine->count;
	cluster->watch.applied_ns = cluster->now.boot_ns;
}

bool follow_knows_rules(struct cluster *cluster, const struct machine *machine)
{
	const uint32_t rules = rules_version(machine);

	if (rules <= cluster->config.settings.rules)
		return true;
	cluster_say(cluster, LOG_ERR,
		"cannot join %s: its hosts use version %u of the rules, and this loktfs knows "
		"version %u; upgrade it",
		cluster->config.name, rules, cluster->config.settings.rules);
	own_end(cluster);
	return false;
}

/* Takes in what a batch has done to the machine that serves. */
static void batch_note(struct cluster *cluster, struct session *sender, const struct batch *batch)
{
	if (sender && batch->kind != BATCH_GONE)
		sender->heard_ns = cluster->now.boot_ns;
	if (sender && batch->kind == BATCH_EVENTS)
		lead_trim(cluster);
	survey_note(cluster, batch);
	if (batch->kind == BATCH_JOIN)
		greeting_answer(cluster, batch);
	follow_remember(cluster);
	own_update(cluster);
	checkpoint_note(cluster, sender, batch);
	chains_compare(cluster, sender, batch);
}

void follow_take(struct cluster *cluster, struct bytes bytes, int64_t revision, bool has_entry)
{
	struct machine *machine = followed(cluster);
	const bool migrates = cluster->history_needed && !rules_of(machine)->entries;
	struct session *sender;
	struct batch batch;

	if (machine == cluster->machine && !split_admits(cluster, bytes))
		return;
	sender = machine_apply(machine, bytes, revision, &batch);
	if (machine->starved) {
		cluster_say(cluster, LOG_ERR,
			"cannot apply the log of %s: not enough memory; reading it again",
			cluster->config.name);
		load_begin(cluster, STARVED_NS);
		return;
	}
	if (machine->count >= cluster->load.stored &&
		(!(has_entry || batch_is_stored_twice(&batch)) || migrates))
		migration_note(cluster, machine->count);
	if (!has_entry && !batch_is_stored_twice(&batch))
		cluster->last_bare = machine->count;
	if (machine != cluster->machine) {
		load_progress(cluster);
	} else if (follow_knows_rules(cluster, machine)) {
		cluster->quota.since += bytes.len;
		batch_note(cluster, sender, &batch);
	}
}

static void watch_fail(struct cluster *cluster, const struct etcd_reply *reply)
{
	const uint64_t wait_ns = cluster->watch.tries < cluster->config.members
		? 0
		: pace_wait(cluster, cluster->watch.waited_ns);

	cluster->watch.id = 0;
	cluster->watch.waited_ns += wait_ns;
	if (reply->result == ETCD_COMPACTED)
		bridge_begin(cluster, reply->revision);
	else
		watch_again(cluster, reply->member + 1, wait_ns);
}

/* A new watch would have to fetch the event again. It may be this host's own batch, with the reply behind it. */
static void watch_spare(struct cluster *cluster)
{
	cluster->watch.busy_ns = cluster->now.boot_ns + BUSY_NS;
	cluster->watch.heard_ns = cluster->now.boot_ns;
	cluster->watch.due_ns = NEVER;
	if (cluster->flight.bytes.len > LARGE_BYTES)
		errand_defer(cluster, &cluster->flight.errand);
}

/* Takes an event of the log's key. */
static void log_receive(struct cluster *cluster, const struct etcd_reply *reply)
{
	const struct machine *machine = followed(cluster);

	if (!cluster->watch.verified) {
		cluster->watch.verified = true;
		if (!log_ends_with(log_end_of(reply), machine))
			bridge_begin(cluster, machine->revision);
	} else if ((uint64_t)reply->version != machine->count + 1) { /* an event is missing */
		cluster->watch.id = 0;
		watch_again(cluster, reply->member, SLOW_NS);
	} else if (log_has_hash(reply)) {
		cluster->watch.announced = reply->changed;
	} else {
		follow_take(
			cluster, (struct bytes){reply->value, reply->len}, reply->changed, false);
	}
}

void follow_receive(struct cluster *cluster, const struct etcd_reply *reply)
{
	const int64_t announced = cluster->watch.announced;

	if (reply->result == ETCD_MOVING) {
		watch_spare(cluster);
		return;
	}
	cluster->watch.busy_ns = 0;
	if (reply->result != ETCD_OK) {
		watch_fail(cluster, reply);
		return;
	}
	cluster->watch.heard_ns = cluster->now.boot_ns;
	cluster->watch.due_ns = NEVER;
	cluster->watch.tries = 0;
	cluster->watch.waited_ns = 0;
	cluster->watch.announced = 0;
	if (reply->key_len == strlen(cluster->log_key))
		log_receive(cluster, reply);
	else if (reply->changed == announced)
		follow_take(cluster, (struct bytes){reply->value, reply->len}, announced, true);
}

/* A probe at this member has found a batch that the watch has not brought. The watch begins anew unless it does so soon. */
static void watch_doubt(struct cluster *cluster, unsigned member)
{
	const unsigned tries = cluster->watch.tries < 10 ? cluster->watch.tries : 10;
	const bool starting = tries > 0 || cluster->load.step == LOAD_REPLAY;
	uint64_t wait_ns = starting ? START_NS * (tries ? tries : 1) : SLOW_NS;

	if (!cluster->watch.id && cluster->watch.waited_ns) { /* its backoff can end */
		watch_again(cluster, member, REPEAT_NS);
		return;
	}
	wait_ns += pace_jitter(cluster, 2 * cluster->pace.round_ns);
	if (cluster->watch.busy_ns > cluster->now.boot_ns + wait_ns)
		wait_ns = cluster->watch.busy_ns - cluster->now.boot_ns;
	watch_again(cluster, member + (tries > 1 ? cluster->watch.tries : 0), wait_ns);
}

void follow_probed(struct cluster *cluster, const struct etcd_reply *reply)
{
	const struct machine *machine = followed(cluster);
	const uint64_t count = (uint64_t)reply->version;
	struct log_end end = log_end_of(reply);

	cluster->watch.heard_ns = cluster->now.boot_ns;
	cluster->own.probes = false;
	if (reply->len == 0) /* see probe_send() */
		end.hash = machine->last;
	if (count < cluster->watch.probed ||
		(count == machine->count && !log_ends_with(end, machine))) {
		load_begin(cluster, SLOW_NS);
		return;
	}
	/* The watch would wait for a revision that etcd has not reached. */
	if (count > machine->count && end.revision <= machine->revision &&
		!cluster->bridge.errand.id) {
		bridge_fail(cluster);
		return;
	}
	catch_ups_probed(cluster, reply);
	if (count > machine->count && machine->count == cluster->watch.probed)
		watch_doubt(cluster, reply->member);
	if (cluster->load.step == LOAD_REPLAY && count < cluster->load.target) {
		cluster->load.target = count;
		load_progress(cluster);
	}
}

/* `verified`: the last batch is known to be the log's newest at this revision, so the watch begins after it. */
static void watch_send(struct cluster *cluster, int64_t revision, bool verified)
{
	const struct etcd_call call = {.kind = ETCD_WATCH,
		.id = ++cluster->calls,
		.member = cluster->watch.member,
		.key = cluster->log_key,
		.end = cluster->log_end_key,
		.revision = revision + verified};

	cluster->watch.id = call.id;
	cluster->watch.verified = verified;
	cluster->watch.busy_ns = 0;
	cluster->watch.announced = 0;
	cluster->watch.due_ns = NEVER;
	cluster->watch.heard_ns = cluster->now.boot_ns;
	cluster->watch.tries++;
	cluster->ops.call(cluster->ops.context, &call);
}

void follow_after(struct cluster *cluster, int64_t revision)
{
	watch_send(cluster, revision, true);
}

/* Returns true if the watch has been silent for longer than a batch should take. */
static bool watch_is_silent(struct cluster *cluster)
{
	const struct errand *flight = &cluster->flight.errand;
	const uint64_t wait_ns = pace_wait(cluster, flight->id ? flight->waited_ns : 0);

	return is_due(cluster, cluster->flight.sent_ns + wait_ns) &&
		is_due(cluster, cluster->watch.heard_ns + wait_ns);
}

/* Under the first rules the value is a batch of any size, so the probe leaves it out. Otherwise it is a hash or a join. */
static void probe_send(struct cluster *cluster)
{
	struct etcd_call call = {.kind = ETCD_GET,
		.key = cluster->log_key,
		.bare = !rules_of(followed(cluster))->entries};

	errand_send(cluster, &cluster->watch.probe, &call, 0);
}

void follow_run(struct cluster *cluster)
{
	const struct machine *machine = followed(cluster);
	const bool expects = cluster->load.step == LOAD_REPLAY || cluster->flight.bytes.len ||
		cluster->own.gone.id || cluster->beat.step == BEAT_LANDED || cluster->own.probes ||
		!list_empty(&cluster->catch_ups);

	if (!machine)
		return;
	if (!cluster->bridge.errand.id && is_due(cluster, cluster->watch.due_ns))
		watch_send(cluster, machine->revision, machine->count == 0);
	if (expects && !cluster->watch.probe.id &&
		(catch_ups_need_probe(cluster) || cluster->own.probes || watch_is_silent(cluster)))
		probe_begin(cluster);
	if (cluster->tickets.waiting && !cluster->watch.probe.id &&
		rules_of(machine)->quiet_waiters &&
		is_due(cluster, cluster->watch.heard_ns + WAITING_NS))
		probe_begin(cluster);
	if (errand_is_due(cluster, &cluster->watch.probe))
		probe_send(cluster);
}
