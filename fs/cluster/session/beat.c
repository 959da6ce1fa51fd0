/* How a host that is no elder keeps its session without a batch, and when it stands in for the elders. See replica.h.
 *
 * A beat is a put of a key that no host watches. It lands only while the session's key has the version that this host knows,
 * so the next batch fences all late copies, and deletes the key. The same transaction reads the log's key. The beat counts once
 * the watch has come that far, because a host that does not follow the log must not keep its locks. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>

#include "fs/cluster/replica.h"

#define GRACE 10      /* this part of the TTL, see delay_note() */
#define STRAY_MS 1000 /* a host whose wall clock has moved by more says so in a batch */

/* Returns when this host sent the last batch or beat that counts. */
static uint64_t counted_ns(const struct cluster *cluster, const struct session *own)
{
	return own->report.sent_ns + cluster->membership->deadline_ns - own_deadline(own);
}

uint64_t elders_silent_ns(const struct cluster *cluster, const struct session *own)
{
	uint64_t silent_ns = cluster->beat.wary_ns;
	const uint64_t enough_ns = MAX(silent_ns, cluster->now.boot_ns);

	for (const struct session *older = NULL;
		silent_ns <= enough_ns && (older = session_after(cluster->machine, older)) != own;)
		silent_ns = MAX(silent_ns, older->heard_ns + older->card.ttl_ms * MS / 2);
	return silent_ns;
}

/* Only a later batch or beat shows that the older hosts are silent, and not etcd or the watch. */
bool own_presides(const struct cluster *cluster, const struct session *own)
{
	return session_is_elder(cluster->machine, own) ||
		counted_ns(cluster, own) >= elders_silent_ns(cluster, own);
}

/* Returns true if the log's idea of this host's wall clock is out of date. */
static bool clock_has_strayed(const struct cluster *cluster, const struct session *own)
{
	const uint64_t time_ns = cluster->now.boot_ns + (uint64_t)cluster->membership->lead_ns;

	return llabs(cluster->now.wall_ms - (int64_t)(time_ns / MS) - own->wall_lead_ms) > STRAY_MS;
}

/* The batches of a superseded session are needed to tell a clone from a reboot. */
static bool needs_batch(struct cluster *cluster, const struct session *own)
{
	return !cluster->beat.allowed || !cluster->resumed || own_presides(cluster, own) ||
		session_is_superseded(cluster->machine, own) || clock_has_strayed(cluster, own) ||
		pins_have_changed(cluster, own);
}

static void beat_begin(struct cluster *cluster)
{
	cluster->beat.step = BEAT_SENT;
	cluster->beat.sent_ns = cluster->now.boot_ns;
	snprintf(cluster->beat.value, sizeof(cluster->beat.value), "%016" PRIx64 " %016" PRIx64,
		tickets_settled(cluster), cluster->machine->count);
	errand_begin(cluster, &cluster->beat.errand, 0);
}

static void beat_send(struct cluster *cluster, const struct session *own)
{
	struct etcd_call call = txn_guarded(cluster);
	char session[KEY_ROOM], beat[KEY_ROOM];

	session_key(cluster, SESSIONS, own->id, session);
	session_key(cluster, BEATS, own->id, beat);
	call.key = cluster->log_key;
	call.compares[2] = (struct etcd_compare){
		.key = session, .test = ETCD_VERSION_IS, .version = (int64_t)own->serial};
	call.changes[0] =
		(struct etcd_change){.key = beat, .value = cluster->beat.value, .len = BEAT_LEN};
	errand_send(cluster, &cluster->beat.errand, &call, 0);
}

void beat_drop(struct cluster *cluster)
{
	cluster->beat.step = BEAT_NONE;
	cluster->beat.errand.id = 0;
}

/* A beat fails if the session has ended or etcd has lost batches. The probes for a batch find out which. */
void beat_receive(struct cluster *cluster, const struct etcd_reply *reply)
{
	if (!reply->succeeded) {
		beat_drop(cluster);
		commit_urge(cluster, 0);
		return;
	}
	cluster->beat.step = BEAT_LANDED;
	cluster->beat.end = log_end_of(reply);
	cluster->watch.heard_ns = cluster->now.boot_ns;
}

/* If a beat was held up, the elders may be too. They get some more time, once in each silence. */
static void delay_note(struct cluster *cluster, const struct session *own)
{
	const uint64_t grace_ns = own->card.ttl_ms * MS / GRACE;

	if (cluster->now.boot_ns > cluster->beat.sent_ns + grace_ns / 2 &&
		cluster->beat.wary_ns < elders_silent_ns(cluster, own))
		cluster->beat.wary_ns = cluster->now.boot_ns + grace_ns;
}

static void beat_count(struct cluster *cluster, const struct session *own)
{
	const struct log_end end = cluster->beat.end;

	beat_drop(cluster);
	cluster->own.stuck_calls = 0;
	if (end.count == cluster->machine->count && !log_ends_with(end, cluster->machine)) {
		load_begin(cluster, 0);
		return;
	}
	delay_note(cluster, own);
	cluster->beat.sure_ns = cluster->beat.sent_ns;
	cluster->membership->deadline_ns = own_deadline(own) +
		(cluster->beat.sent_ns - own->report.sent_ns) / BEAT_STEP_NS * BEAT_STEP_NS;
	if (!cluster->own.disputed)
		cluster->trouble[0] = '\0';
}

/* A beat goes early if the elders seem silent, to find out whether they are. A host that begins to preside commits at once,
 * so that the younger ones do not. */
static bool sign_is_due(struct cluster *cluster, const struct session *own)
{
	const uint64_t last_ns =
		own_presides(cluster, own) ? own->report.sent_ns : counted_ns(cluster, own);
	const uint64_t silent_ns = elders_silent_ns(cluster, own);

	return is_due(cluster, last_ns + own->card.ttl_ms * MS / SIGNS) ||
		(is_due(cluster, last_ns + HASTE_NS / SIGNS) &&
			doomed_await(cluster->machine, own->report.settled)) ||
		(last_ns < silent_ns && is_due(cluster, silent_ns + BEAT_STEP_NS) &&
			!session_is_elder(cluster->machine, own) &&
			is_due(cluster, silent_ns + rank_ns(cluster, own, NULL)));
}

void beat_run(struct cluster *cluster, const struct session *own)
{
	if (cluster->beat.step == BEAT_LANDED && cluster->machine->count >= cluster->beat.end.count)
		beat_count(cluster, own);
	if (cluster->beat.step == BEAT_NONE && cluster->load.step == LOAD_NONE &&
		sign_is_due(cluster, own)) {
		if (needs_batch(cluster, own))
			commit_urge(cluster, 0);
		else
			beat_begin(cluster);
	}
	if (errand_is_due(cluster, &cluster->beat.errand))
		beat_send(cluster, own);
}
