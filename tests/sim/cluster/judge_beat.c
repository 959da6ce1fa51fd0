/* Checks the hosts' session deadlines and beats (keep-alive writes outside the log). See judge.h. */
#include <inttypes.h>
#include <stdio.h>

#include "fs/cluster/machine/machine.h"
#include "judge.h"

static const char sessions[] = "lokt/sim/sessions/";
static ARRAY(uint64_t) commits; /* the true time of each batch */

void judge_commit_time(void)
{
	array_add(&commits, world.now);
}

void judge_watch(const struct host *host)
{
	const struct membership *membership = &host->membership;
	const uint64_t now_ns = host_clock(host);

	if (store.restores || membership->load_steps || membership->deadline_ns <= now_ns ||
		membership->count >= commits.count || membership->count < host->slept_through)
		return;
	const uint64_t left =
		(membership->deadline_ns - now_ns) * 1000 / (uint64_t)(1000 + host->drift);

	must(world.now + left <= commits.at[membership->count] + host->config.card.ttl_ms * MS,
		"%s may keep its holds for more than a TTL after a batch that it has not seen",
		NAME(host));
}

struct session *session_of(const struct host *host)
{
	return session_find(
		observer, (struct session_id){host->membership.mount, host->membership.ordinal});
}

struct etcd_reply beat_of(const struct session *session)
{
	char key[100];

	snprintf(key, sizeof(key), BEATS_KEY "/%016" PRIx64 ".%010" PRIu32, session->id.mount,
		session->id.ordinal);
	return store_get(key);
}

void judge_beats(const struct etcd_call *call)
{
	const char *key = call->changes[0].key;
	char session[100], beat[100];

	if (!key ||
		(strncmp(key, sessions, strlen(sessions)) != 0 &&
			strncmp(key, BEATS_KEY, strlen(BEATS_KEY)) != 0))
		return;
	snprintf(session, sizeof(session), "%s%s", sessions, strrchr(key, '/') + 1);
	snprintf(beat, sizeof(beat), BEATS_KEY "%s", strrchr(key, '/'));
	must(store_get(session).version || !store_get(beat).version, "%s outlives its session",
		beat);
}

/* Returns true if a restore has ended the session of this beat. Only that end leaves the session's key. */
static bool restore_has_left(const char *beat)
{
	char session[100];

	sessions_each(live, observer)
		if (beat_of(live).key == beat)
			return false;
	snprintf(session, sizeof(session), "%s%s", sessions, strrchr(beat, '/') + 1);
	return store.restores && store_get(session).version;
}

/* Returns the number of beats that may stay without a session, since no host reads beats while all are elders. */
static size_t beats_excused(void)
{
	const struct etcd_reply beats = store_apply(&(struct etcd_call){
		.kind = ETCD_KEYS, .key = BEATS_KEY "/", .end = BEATS_KEY "0", .limit = ETCD_PAGE});
	size_t count = 0;

	for (size_t i = 0; i < beats.count; i++)
		count += restore_has_left(beats.items[i].key);
	return sessions_are_elders(observer) ? count : 0;
}

void judge_idle(uint64_t time)
{
	struct session before[HOSTS_MAX];
	size_t beats = 0;

	hosts_each(host)
		before[host - hosts] = *session_of(host);
	pass(time);
	hosts_each(host) {
		const struct session *session = session_of(host), *old = &before[host - hosts];

		must(session && session->number == old->number, "%s loses its session at rest",
			NAME(host));
		must(session->serial == old->serial || session_is_elder(observer, session),
			"%s commits although it is idle and no elder", NAME(host));
		beats += beat_of(session).version > 0;
	}
	must(store_count(BEATS_KEY "/", BEATS_KEY "0") == beats + beats_excused(),
		"the beat of an ended session is left");
}
