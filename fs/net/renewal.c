/* Detects that TLS certificates have been renewed. See member.h.
 *
 * The client sees the certificates only in a handshake, and a connection can last longer than they do. So it opens a
 * second connection from time to time. It updates the expiry dates only if that handshake succeeds, so that the warning
 * about expiry stays if the new certificates do not work. */
#include <time.h>

#include "member.h"

/* The time between two checks is OFTEN_NS once a certificate expires within SOON_MS, and SELDOM_NS until then. The
 * frequent checks begin before `lokt doctor` warns of the expiry. */
#define SOON_MS (30LL * 24 * 3600 * 1000)
#define OFTEN_NS (60000 * MS)
#define SELDOM_NS (3600000 * MS)
#define RETRY_NS (10000 * MS) /* the time until the next check after a refusal */
#define HANDSHAKE_NS (10000 * MS)

static void renewal_plan(struct etcd_member *member)
{
	const int64_t left_ms = tls_expiry(&member->grpc.transport.tls) - time(NULL) * 1000LL;
	uint64_t wait_ns = left_ms < SOON_MS ? OFTEN_NS : SELDOM_NS;

	if (member->renewal.refusal.result)
		wait_ns = RETRY_NS;
	member->renewal.due_ns = member->client->now_ns + client_jitter(wait_ns);
}

static void renewal_begin(struct etcd_member *member)
{
	const struct transport *used = &member->grpc.transport;
	struct grpc *grpc = &member->renewal.grpc;

	grpc->transport = (struct transport){.address.tls = true,
		.tls = {.options = used->tls.options, .address = &used->address},
		.epoll = used->epoll,
		.fd = -1,
		.tag = RENEWAL_TAG + member->index};
	grpc_open(grpc, &used->address.targets.list[member->target]);
	member->renewal.due_ns = member->client->now_ns + HANDSHAKE_NS;
}

void renewal_stop(struct etcd_member *member)
{
	if (member->renewal.grpc.session)
		grpc_close(&member->renewal.grpc);
	member->renewal.due_ns = 0;
}

void renewal_run(struct etcd_member *member, bool event)
{
	struct grpc *grpc = &member->renewal.grpc;
	struct tls *tls = &member->grpc.transport.tls;

	if (!member->grpc.ready || !member->grpc.transport.address.tls)
		return;
	if (event && grpc_receive(grpc))
		grpc_send(grpc);
	if (grpc->ready) {
		tls->member = grpc->transport.tls.member;
		tls->own = grpc->transport.tls.own;
		member->renewal.refusal.result = ETCD_OK;
	} else if (grpc->session && grpc->transport.failure.result == ETCD_REFUSED) {
		member->renewal.refusal = grpc->transport.failure;
	}
	const bool due = member->renewal.due_ns && member->renewal.due_ns <= member->client->now_ns;

	if (due && !grpc->session)
		renewal_begin(member);
	else if (due || grpc->ready || (grpc->session && grpc->transport.failure.result))
		renewal_stop(member);
	if (!member->renewal.due_ns)
		renewal_plan(member);
	client_wake(member->client, member->renewal.due_ns);
}
