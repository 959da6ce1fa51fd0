/* Keeps a member connected. See member.h.
 *
 * TCP notices neither a stopped process nor a healed partition in time. So a quiet connection is probed, and a silent one is
 * replaced. */
#include "member.h"

#include <netdb.h>

#include "fs/system/clock.h"

#define QUIET_NS (400 * MS)  /* until a probe */
#define SILENT_NS (800 * MS) /* for its answer, and for each step of a handshake */
#define BACKOFF_NS (25 * MS) /* grows by so much with each failure */
#define BACKOFF_STEPS 10
#define PATIENCE_STEPS 2 /* a member that keeps falling silent gets so many times SILENT_NS more */
#define REFUSED_NS (1000 * MS) /* the backoff after a wrong certificate */
#define LOOKUP_NS (10 * MS)    /* between two checks for the first lookup's result */
#define MOVE_NS (500 * MS)     /* at each IP address, once all have been useless */

struct failure member_blame(const struct member *member, const struct failure *failure)
{
	struct failure whole;

	failure_set(&whole, failure->result, "cannot use etcd at %s: %s",
		member->client->options.etcd[member->index], failure->why);
	return whole;
}

/* A busy member gets more time, since a new connection costs it a handshake and a login. Its kernel accepts at once. */
static uint64_t patience(const struct member *member)
{
	const struct transport *transport = &member->grpc.transport;

	return SILENT_NS *
		(1 +
			(transport->connected ? member->silences / transport->address.targets.count
					      : 0));
}

/* Reads the clock again, since the time that the receiver took is not the member's fault. */
static uint64_t answer_deadline(const struct member *member)
{
	return clock_mono() + patience(member);
}

void member_hear(struct member *member)
{
	member->heard_ns = member->client->now_ns;
	member->expected_ns = member->grpc.ready ? NEVER : answer_deadline(member);
}

static void connection_open(struct member *member)
{
	struct transport *transport = &member->grpc.transport;
	const struct targets *targets = &transport->address.targets;
	const uint64_t now_ns = member->client->now_ns;

	if (address_refresh(&transport->address, now_ns)) {
		member->target %= targets->count;
		identity_restart(member, true);
	}
	member->expected_ns = answer_deadline(member);
	member->connect_ns = now_ns + LOOKUP_NS;
	if (targets->count)
		grpc_open(&member->grpc, &targets->list[member->target]);
	else if (targets->error)
		failure_set(&transport->failure, ETCD_UNAVAILABLE,
			"its name does not resolve (%s); check etcd= and DNS",
			gai_strerror(targets->error));
}

static void target_advance(struct member *member)
{
	if (++member->target >= member->grpc.transport.address.targets.count)
		member->target = 0;
}

static void connection_reset(struct member *member, uint64_t delay_ns)
{
	member->connect_ns = member->client->now_ns + delay_ns;
	grpc_close(&member->grpc);
	member->peer = (struct peer){0};
	calls_run(member);
	login_reset(member);
	member->view.due_ns = 0;
}

/* A name may have IP addresses where nothing listens. Their errors count only if all addresses fail that way. The same
 * holds for a failed handshake after a move. */
static void connection_close(struct member *member)
{
	const struct transport *transport = &member->grpc.transport;
	const bool reached = member->moves ? member->grpc.ready : transport->connected;
	uint64_t delay_ns = 0;

	member->unreached = reached ? 0 : member->unreached + 1;
	identity_miss(member);
	if (member->unreached >= transport->address.targets.count)
		identity_restart(member, false);
	if (reached || member->unreached >= transport->address.targets.count) {
		member->down = transport->failure;
		member->failures += member->failures < BACKOFF_STEPS;
		delay_ns = member->down.result == ETCD_REFUSED ? REFUSED_NS
							       : member->failures * BACKOFF_NS;
		delay_ns -= delay_ns / 2048 * (clock_mono() % 1021); /* jitter */
	}
	if (!member->grpc.ready)
		target_advance(member);
	connection_reset(member, delay_ns);
}

static bool peer_is_useless(const struct member *member)
{
	const struct peer *peer = &member->peer;

	return peer->leaderless || peer->learner || identity_rejects(member) ||
		(peer->asked && !peer->cluster && member->client->identity.chosen);
}

/* Returns true if the member should try the next IP address of its name now. */
static bool move_is_due(struct member *member)
{
	const unsigned addresses = member->grpc.transport.address.targets.count;

	if (addresses < 2 || !member->grpc.ready || member->grpc.transport.failure.result)
		return false;
	if (identity_needs_next_address(member))
		return true;
	return peer_is_useless(member) &&
		(member->moves < 2 * addresses ||
			client_is_due(member->client, member->moved_ns + MOVE_NS));
}

static void connection_move(struct member *member)
{
	static const struct failure left = {ETCD_UNAVAILABLE,
		"the member at one of its addresses cannot serve; check etcd's members and quorum"};

	member->moves++;
	member->moved_ns = member->client->now_ns;
	member->unreached = 0;
	grpc_close(&member->grpc);
	calls_abandon(member, &left);
	target_advance(member);
	connection_reset(member, 0);
}

static void connection_check(struct member *member)
{
	struct client *client = member->client;
	const struct transport *transport = &member->grpc.transport;
	/* Rounded, so that one wakeup probes all members. */
	const uint64_t probe_ns = (member->heard_ns + QUIET_NS * 3 / 2) / QUIET_NS * QUIET_NS;

	if (member->expected_ns == NEVER && client_is_due(client, probe_ns)) {
		grpc_probe(&member->grpc);
		member->expected_ns = answer_deadline(member);
	}
	if (!client_is_due(client, member->expected_ns))
		return;
	member->silences += transport->connected && patience(member) <= PATIENCE_STEPS * SILENT_NS;
	failure_set(&member->grpc.transport.failure, ETCD_UNAVAILABLE,
		"it does not respond; check that etcd is running and reachable, and has a "
		"quorum");
}

void member_run(struct member *member, bool event)
{
	struct client *client = member->client;
	struct grpc *grpc = &member->grpc;
	const bool probed = grpc->ready && member->expected_ns != NEVER;

	if (event && grpc_receive(grpc)) {
		member->silences -= member->silences && probed &&
			client->now_ns + patience(member) < member->expected_ns + SILENT_NS / 2;
		member_hear(member);
	}
	if (!grpc->session && client->now_ns >= member->connect_ns)
		connection_open(member);
	if (grpc->ready) {
		member->down.result = ETCD_OK;
		login_run(member);
		view_run(member);
	}
	calls_run(member);
	if (move_is_due(member))
		connection_move(member);
	if (grpc->session && !grpc->transport.failure.result)
		connection_check(member);
	grpc_send(grpc);
	if (grpc->transport.failure.result)
		connection_close(member);
	if (!grpc->session)
		client_wake(client, member->connect_ns);
}
