/* See cluster.h. Passes replies and turns to the parts of a host, and repeats their calls. */
#include <stdio.h>
#include <stdlib.h>
#include <syslog.h>

#include "core/rules/deadlock.h"
#include "replica.h"

#define BYTE_NS 400      /* a call waits so much longer for each byte */
#define WEIGHT 5         /* a repeat after a long wait counts for up to so many calls */
#define JUMP_NS (5 * MS) /* the two clocks may differ by this between two readings */

/* If CLOCK_BOOTTIME has advanced more than the wall clock, one of them has jumped. Only this host's own deadline believes
 * the longer time. Leases and the sessions of others must not end early. */
void clocks_read(struct cluster *cluster)
{
	struct membership *membership = cluster->membership;
	const struct now now = cluster->ops.now(cluster->ops.context);
	const uint64_t wall_ns = now.wall_ms > membership->wall_ms
		? (uint64_t)(now.wall_ms - membership->wall_ms) * MS
		: 0;
	const uint64_t boot_ns = now.boot_ns - membership->boot_ns;

	cluster->now = now;
	membership->boot_ns = now.boot_ns;
	membership->wall_ms = now.wall_ms;
	if (boot_ns <= wall_ns + JUMP_NS)
		return;
	membership->lead_ns -= (int64_t)(boot_ns - wall_ns);
	sessions_each(session, cluster->machine) {
		session->heard_ns += boot_ns - wall_ns;
		session->beat.seen_ns += boot_ns - wall_ns;
	}
}

bool is_due(struct cluster *cluster, uint64_t when_ns)
{
	if (when_ns <= cluster->now.boot_ns)
		return true;
	if (when_ns < cluster->wake_ns)
		cluster->wake_ns = when_ns;
	return false;
}

void cluster_say(struct cluster *cluster, int priority, const char *format, ...)
{
	char text[sizeof(cluster->trouble)];
	va_list args;

	va_start(args, format);
	vsnprintf(text, sizeof(text), format, args);
	va_end(args);
	if (strcmp(text, cluster->trouble) == 0)
		return;
	if (priority <= LOG_WARNING)
		strcpy(cluster->trouble, text);
	cluster->ops.say(cluster->ops.context, priority, text);
}

void errand_begin(struct cluster *cluster, struct errand *errand, uint64_t delay_ns)
{
	*errand =
		(struct errand){.id = ++cluster->calls, .due_ns = cluster->now.boot_ns + delay_ns};
}

bool errand_is_due(struct cluster *cluster, const struct errand *errand)
{
	return errand->id && is_due(cluster, errand->due_ns);
}

/* A pause does not lengthen the planned wait, so it adds no weight. */
static void stuck_count(struct cluster *cluster, const struct errand *errand)
{
	const uint64_t weight = errand->hurried ? 0 : errand->wait_ns / REPEAT_NS;

	if (cluster->own.stuck_calls == 0)
		cluster->own.stuck_ns = cluster->now.boot_ns;
	cluster->own.stuck_calls += weight < 1 ? 1 : weight < WEIGHT ? (unsigned)weight : WEIGHT;
}

void errand_send(
	struct cluster *cluster, struct errand *errand, struct etcd_call *call, size_t size)
{
	const bool blocks = !cluster->loaded || errand == &cluster->flight.errand ||
		errand == &cluster->beat.errand ||
		(errand == &cluster->watch.probe && cluster->own.probes) ||
		(errand == &cluster->load.errand && errand->tries);

	errand->hurried = errand->due_ns < errand->moved_ns + errand->wait_ns;
	if (blocks)
		stuck_count(cluster, errand);
	cluster->repeats += errand->tries > 0;
	call->id = errand->id;
	call->member = errand->member =
		(cluster->member + errand->tries++) % cluster->config.members;

	errand->waited_ns += errand->hurried ? 0 : errand->wait_ns;
	errand->wait_ns = pace_wait(cluster, errand->waited_ns) + (uint64_t)size * BYTE_NS;
	errand->moved_ns = cluster->now.boot_ns;
	errand->due_ns = errand->moved_ns + errand->wait_ns;
	is_due(cluster, errand->due_ns);
	cluster->ops.call(cluster->ops.context, call);
}

void errand_defer(struct cluster *cluster, struct errand *errand)
{
	const uint64_t due_ns = cluster->now.boot_ns + errand->wait_ns;

	if (errand->due_ns < due_ns &&
		due_ns < errand->moved_ns + cluster->config.card.ttl_ms * MS / 3)
		errand->due_ns = due_ns;
}

/* After an error the other members are tried at once. Later, a member that is down does not use up a long wait. */
static void errand_fail(
	struct cluster *cluster, struct errand *errand, const struct etcd_reply *reply)
{
	if (errand->tries < cluster->config.members)
		errand->due_ns = cluster->now.boot_ns;
	else if (reply->result == ETCD_UNAVAILABLE && reply->member == errand->member &&
		!errand->hurried && cluster->config.members > 1)
		errand->due_ns = errand->moved_ns + REPEAT_NS;
	if (reply->result != ETCD_UNAVAILABLE || !cluster->trouble[0])
		snprintf(cluster->trouble, sizeof(cluster->trouble), "%s",
			reply->why ? reply->why : "");
}

/* Returns true if a reply ends this errand. */
static bool errand_ends(
	struct cluster *cluster, struct errand *errand, const struct etcd_reply *reply)
{
	if (errand->id != reply->id)
		return false;
	if (reply->result == ETCD_OK || reply->result == ETCD_COMPACTED) {
		if (errand !=
			&cluster->quota
				 .errand) /* a member tells its status even without a quorum */
			cluster->member = reply->member;
		errand->id = 0;
		return true;
	}
	if (reply->result == ETCD_MOVING) {
		errand->moved_ns = cluster->now.boot_ns;
		errand->due_ns = errand->moved_ns + errand->wait_ns;
	} else {
		errand_fail(cluster, errand, reply);
	}
	return false;
}

struct etcd_call txn_guarded(const struct cluster *cluster)
{
	return (struct etcd_call){.kind = ETCD_TXN,
		.compares = {
			{.key = cluster->id_key, .test = ETCD_VALUE_IS, .value = cluster->charter},
			{.key = cluster->log_key,
				.test = ETCD_VERSION_ABOVE,
				.version = (int64_t)cluster->machine->count - 1}}};
}

struct cluster *cluster_create(const struct cluster_config *config, const struct cluster_ops *ops,
	struct membership *membership)
{
	struct cluster *cluster = calloc(1, sizeof(*cluster));

	if (!cluster || !(cluster->machine = machine_create())) {
		free(cluster);
		return NULL;
	}
	cluster->config = *config;
	if (membership->lasting.disowned)
		cluster->config.token = 0;
	cluster->ops = *ops;
	cluster->membership = membership;
	clocks_read(cluster);
	cluster->audit.head = config->logged;
	cluster->quota.size = config->quota;
	cluster->own.phase = membership->deadline_ns ? PHASE_FENCING : PHASE_JOINING;
	cluster->own.newcomer = config->logged.seq == 0;
	cluster->own.urged_ns = NEVER;
	cluster->own.lost_ns = cluster->now.boot_ns;
	cluster->flight.most = SIZE_MAX;
	if (!membership->mount)
		membership->mount = config->random[0] | 1;
	snprintf(cluster->id_key, KEY_ROOM, "lokt/%s/id", config->name);
	snprintf(cluster->log_key, KEY_ROOM, "lokt/%s/log", config->name);
	snprintf(cluster->log_end_key, KEY_ROOM, "lokt/%s/log0", config->name);
	snprintf(cluster->pointer_key, KEY_ROOM, POINTERS "%s", config->name);
	tickets_init(cluster);
	list_init(&cluster->catch_ups);
	load_begin(cluster, 0);
	return cluster;
}

void cluster_destroy(struct cluster *cluster)
{
	if (!cluster)
		return;
	tickets_finish(cluster);
	catch_ups_finish(cluster);
	machine_destroy(cluster->machine);
	machine_destroy(cluster->load.machine);
	bridge_drop(cluster);
	text_finish(&cluster->load.parts);
	text_finish(&cluster->store.bytes);
	text_finish(&cluster->flight.bytes);
	text_finish(&cluster->flight.proposals);
	text_finish(&cluster->audit.lines);
	array_finish(&cluster->split.suspects);
	free(cluster);
}

/* The reply to a batch only ends its repeats. A batch counts when it comes back on the watch. */
void cluster_receive(struct cluster *cluster, const struct etcd_reply *reply)
{
	if (cluster->own.phase == PHASE_ENDED)
		return;
	clocks_read(cluster);
	own_expire(cluster);
	if (reply->result == ETCD_OK && reply->id != cluster->quota.errand.id)
		cluster->revision = reply->revision;
	pace_note(cluster, reply);
	load_note(cluster, reply);
	if (reply->id == cluster->watch.id)
		follow_receive(cluster, reply);
	else if (errand_ends(cluster, &cluster->watch.probe, reply))
		follow_probed(cluster, reply);
	else if (errand_ends(cluster, &cluster->bridge.errand, reply))
		bridge_receive(cluster, reply);
	else if (errand_ends(cluster, &cluster->compaction.errand, reply))
		compaction_receive(cluster, reply);
	else if (errand_ends(cluster, &cluster->load.errand, reply))
		load_receive(cluster, reply);
	else if (errand_ends(cluster, &cluster->store.errand, reply))
		checkpoint_receive(cluster, reply);
	else if (errand_ends(cluster, &cluster->cut.errand, reply))
		cut_receive(cluster, reply);
	else if (errand_ends(cluster, &cluster->quota.errand, reply))
		quota_receive(cluster, reply);
	else if (errand_ends(cluster, &cluster->beat.errand, reply))
		beat_receive(cluster, reply);
	else if (errand_ends(cluster, &cluster->survey.errand, reply))
		survey_receive(cluster, reply);
	else
		errand_ends(cluster, &cluster->flight.errand, reply);
	if (reply->result == ETCD_TOO_LARGE && reply->id == cluster->flight.errand.id)
		flight_refuse(cluster);
	if (reply->result == ETCD_TOO_LARGE && reply->id == cluster->store.errand.id)
		checkpoint_shrink(cluster);
}

/* A check for a deadlock is due by this host's estimate of the cluster's time, so it needs no commit. */
static void suspicions_run(struct cluster *cluster)
{
	struct engine *engine = cluster->machine->engine;
	const uint64_t time_ns = cluster->now.boot_ns + (uint64_t)cluster->membership->lead_ns;

	if (!cluster->own.number || !rules_of(cluster->machine)->quiet_waiters ||
		suspicion_next(engine) == NEVER)
		return;
	if (suspicion_next(engine) > time_ns)
		is_due(cluster, cluster->now.boot_ns + (suspicion_next(engine) - time_ns));
	else
		suspicions_raise(engine, time_ns);
}

uint64_t cluster_run(struct cluster *cluster)
{
	clocks_read(cluster);
	cluster->wake_ns = NEVER;
	own_expire(cluster);
	own_run(cluster);
	tickets_run(cluster);
	catch_ups_run(cluster);
	audit_flush(cluster);
	if (cluster->own.phase == PHASE_ENDED)
		return NEVER;
	if (cluster->load.step == LOAD_NONE) {
		suspicions_run(cluster);
		dispute_run(cluster);
		commit_run(cluster);
		checkpoint_run(cluster);
		cut_run(cluster);
		compaction_run(cluster);
		quota_run(cluster);
	}
	load_run(cluster);
	follow_run(cluster);
	bridge_run(cluster);
	return cluster->wake_ns;
}

void cluster_resume(struct cluster *cluster)
{
	cluster->resumed = true;
}

void cluster_leave(struct cluster *cluster)
{
	cluster->leaving = true;
	tickets_refuse(cluster, ERR_STOPPING, false);
}

void cluster_quit(struct cluster *cluster)
{
	own_end(cluster);
}
