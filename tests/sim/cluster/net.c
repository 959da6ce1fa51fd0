/* See net.h. */
#include "net.h"

#include <stdlib.h>

#include "host.h"
#include "store.h"

#define LARGE 16384    /* bytes, from which a slow link takes its time */
#define STEP (40 * MS) /* between two reports of its progress */

struct net net;

/* A call on its way, and then its reply. */
struct packet {
	struct host *host;
	unsigned server;
	unsigned restores; /* of etcd, when it was sent */
	struct etcd_call call;
	uint64_t sent, arrives; /* `arrives`: when it has crossed a slow link */
	struct etcd_reply reply;
	char *end, texts[];
};

static struct watch {
	uint64_t id; /* 0: there is none */
	unsigned member;
	int64_t revision; /* the next one to send */
	uint64_t due;
	uint64_t arrives; /* when the next event has crossed a slow link; 0 */
} watches[HOSTS_MAX];

static void watch_wake(struct watch *watch, uint64_t delay);

static uint64_t latest(uint64_t a, uint64_t b)
{
	return a > b ? a : b;
}

static uint64_t latency(void)
{
	return one_in(net.late) ? some_time(net.lateness) : MS / 5 + dice(MS);
}

static void watch_fail(struct host *host, enum etcd_result result)
{
	struct watch *watch = &watches[host - hosts];

	if (watch->id)
		host_receive(host,
			&(struct etcd_reply){.id = watch->id,
				.member = watch->member,
				.result = result,
				.why = "the watch has ended",
				.revision = store.compacted});
	watch->id = 0;
}

void net_unwatch(struct host *host, bool silent)
{
	if (!silent)
		watch_fail(host, ETCD_UNAVAILABLE);
	watches[host - hosts].id = 0;
}

void net_load_slowly(struct host *host, uint64_t time)
{
	if (host->busy)
		return;
	net.hosts[host - hosts].parts = net.hosts[host - hosts].deaf = world.now + time;
	host_strike(host, BLOW_SERVER, 0);
}

static void event_send(const struct watch *watch, const char *key, int64_t revision)
{
	const size_t i = (size_t)(watch - watches);
	const struct put *put = store_change(key, revision);

	if (net.hosts[i].skip)
		net.hosts[i].skip--;
	else if (!one_in(net.skips))
		host_receive(&hosts[i],
			&(struct etcd_reply){.id = watch->id,
				.member = watch->member,
				.revision = store.revision,
				.etcd_id = store_id(),
				.version = put->version,
				.changed = put->revision,
				.value = put->value,
				.len = put->len,
				.key = key,
				.key_len = strlen(key)});
}

/* Returns true if a large event is still crossing the host's slow link. */
static bool event_is_moving(struct watch *watch, size_t len)
{
	const size_t i = (size_t)(watch - watches);

	if (len > LARGE && !watch->arrives)
		watch->arrives = world.now + len * net.hosts[i].byte_ns;
	if (watch->arrives <= world.now) {
		watch->arrives = 0;
		return false;
	}
	host_receive(&hosts[i],
		&(struct etcd_reply){
			.id = watch->id, .member = watch->member, .result = ETCD_MOVING});
	watch_wake(watch, STEP);
	return true;
}

static void watch_send(struct watch *watch)
{
	const uint64_t id = watch->id;

	for (const struct put *put; (put = store_change(BATCHES_KEY, watch->revision));) {
		const struct put batch = *put;

		if (event_is_moving(watch, batch.len))
			return;
		watch->revision = batch.revision + 1;
		event_send(watch, LOG_KEY, batch.revision);
		if (batch.entry && watch->id == id)
			event_send(watch, batch.entry, batch.revision);
	}
	watch->revision = latest(watch->revision, store.revision + 1);
}

static void watch_run(void *what)
{
	struct watch *watch = what;
	const size_t i = (size_t)(watch - watches), member = watch->member;

	if (!watch->id || watch->due != world.now)
		return;
	watch->due = latest(latest(net.hosts[i].cut, net.hosts[i].deaf),
		latest(net.members[member].paused, net.members[member].deposed));
	if (watch->due > world.now) {
		later(watch->due - world.now, watch_run, watch);
		return;
	}
	watch->due = 0;
	if (net.members[member].down > world.now)
		watch_fail(&hosts[i], ETCD_UNAVAILABLE);
	else if (watch->revision < store.compacted && !watch->arrives) /* it has left etcd */
		watch_fail(&hosts[i], ETCD_COMPACTED);
	else
		watch_send(watch);
}

static void watch_wake(struct watch *watch, uint64_t delay)
{
	if (!watch->id || watch->due)
		return;
	watch->due = world.now + delay + latency();
	later(watch->due - world.now, watch_run, watch);
}

static void reply_arrive(void *what)
{
	struct packet *packet = what;
	size_t *probed = &net.hosts[packet->host - hosts].probed;

	packet->reply.id = packet->call.id;
	packet->reply.member = packet->call.member;
	if (packet->call.kind == ETCD_TXN && packet->reply.result == ETCD_OK)
		packet->reply.took_ns = world.now - packet->sent;
	if (packet->call.kind == ETCD_GET && !packet->call.revision &&
		strcmp(packet->call.key, LOG_KEY) == 0)
		*probed = latest(*probed, packet->reply.len);
	if (packet->server == packet->host->servers && !one_in(net.never))
		host_receive(packet->host, &packet->reply);
	free(packet);
}

/* A stranger is empty, and takes no transaction of a cluster. The client finds it out after a while. */
static struct etcd_reply member_answer(const struct etcd_call *call)
{
	if (net.members[call->member].strange <= world.now) {
		struct etcd_reply reply = store_apply(call);

		reply.etcd_id = store_id();
		return reply;
	}
	must(call->kind != ETCD_TXN || call->compares[0].test == ETCD_VALUE_IS,
		"a host founds a second cluster");
	return (struct etcd_reply){.revision = 1, .doubtful = true};
}

static uint64_t reply_delay(const struct packet *packet)
{
	const size_t i = (size_t)(packet->host - hosts);
	const bool is_part = packet->call.kind == ETCD_GET && strstr(packet->call.key, "/parts/");

	return latest(latest(net.hosts[i].slow, is_part ? net.hosts[i].parts : 0), world.now) -
		world.now;
}

static void call_arrive(void *what)
{
	struct packet *packet = what;
	const unsigned member = packet->call.member;
	const bool needs_leader = packet->call.kind != ETCD_STATUS;
	const uint64_t until =
		latest(latest(net.members[member].paused, needs_leader ? net.leaderless : 0),
			packet->call.kind == ETCD_TXN ? net.hosts[packet->host - hosts].mute : 0);

	if (packet->arrives > world.now) {
		if (packet->server == packet->host->servers)
			host_receive(packet->host,
				&(struct etcd_reply){.id = packet->call.id,
					.member = member,
					.result = ETCD_MOVING});
		later(STEP, call_arrive, packet);
		return;
	}
	if (until > world.now) {
		later(until - world.now + dice(MS), call_arrive, packet);
		return;
	}
	packet->reply =
		(struct etcd_reply){.result = ETCD_UNAVAILABLE, .why = "no reply from etcd"};
	if (needs_leader && net.members[member].deposed > world.now) {
		later(5 * SECOND, reply_arrive, packet);
		return;
	}
	/* A restore ends all connections. Other calls arrive all the same, but nothing can guard a compaction. */
	if (net.members[member].down <= world.now &&
		(packet->call.kind != ETCD_COMPACT || packet->restores == store.restores))
		packet->reply = member_answer(&packet->call);
	for (int i = 0; i < HOSTS && packet->reply.succeeded; i++)
		watch_wake(&watches[i], 0);
	later(reply_delay(packet) + latency(), reply_arrive, packet);
}

static void bytes_keep(struct packet *packet, const char **bytes, size_t len)
{
	if (!*bytes)
		return;
	*bytes = memcpy(packet->end, *bytes, len);
	packet->end += len;
}

static void string_keep(struct packet *packet, const char **string)
{
	bytes_keep(packet, string, *string ? strlen(*string) + 1 : 0);
}

static struct packet *packet_of(struct host *host, const struct etcd_call *call)
{
	size_t size = 2048; /* for the keys */
	struct packet *packet;

	for (int i = 0; i < ETCD_TERMS; i++)
		size += call->changes[i].len;
	packet = malloc(sizeof(*packet) + size);
	*packet = (struct packet){.host = host,
		.server = host->servers,
		.restores = store.restores,
		.call = *call,
		.end = packet->texts};
	packet->sent = world.now;
	net.hosts[host - hosts].large += size > LARGE && net.hosts[host - hosts].byte_ns;
	packet->arrives = size > LARGE ? world.now + size * net.hosts[host - hosts].byte_ns : 0;
	string_keep(packet, &packet->call.key);
	string_keep(packet, &packet->call.end);
	for (int i = 0; i < ETCD_TERMS; i++) {
		string_keep(packet, &packet->call.compares[i].key);
		string_keep(packet, &packet->call.compares[i].value);
		string_keep(packet, &packet->call.compares[i].end);
		string_keep(packet, &packet->call.changes[i].key);
		string_keep(packet, &packet->call.changes[i].end);
		bytes_keep(packet, &packet->call.changes[i].value, call->changes[i].len);
	}
	return packet;
}

void net_call(struct host *host, const struct etcd_call *call)
{
	static const char *const kinds[] = {
		"txn", "get", "least", "list", "watch", "compact", "status", "keys"};
	const bool lost = net.hosts[host - hosts].cut > world.now || one_in(net.never);
	struct watch *watch = &watches[host - hosts];
	const char *key = call->changes[0].key ? call->changes[0].key : call->key;

	must(call->member < MEMBERS, "etcd has no member %u", call->member);
	tell("%s calls member %u: %s %s %lld%s", NAME(host), call->member, kinds[call->kind],
		key ? key : "", (long long)call->revision, lost ? ", lost" : "");
	net.hosts[host - hosts].calls[call->kind]++;
	if (call->kind == ETCD_WATCH) { /* etcd serves old revisions every 100 ms */
		must(strcmp(call->key, LOG_KEY) == 0, "only the log can be watched");
		*watch = (struct watch){.id = lost ? 0 : call->id,
			.member = call->member,
			.revision = call->revision};
		watch_wake(watch, call->revision <= store.revision ? dice(100 * MS) : 0);
	} else if (!lost) {
		later(net.slow + latency(), call_arrive, packet_of(host, call));
		if (one_in(net.twice))
			later(some_time(net.lateness), call_arrive, packet_of(host, call));
		if (call->kind == ETCD_TXN && net.hosts[host - hosts].echo)
			later(net.hosts[host - hosts].echo, call_arrive, packet_of(host, call));
	}
}
