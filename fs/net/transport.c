/* See transport.h. */
#include "transport.h"

#include <errno.h>
#include <linux/sockios.h>
#include <netinet/tcp.h>
#include <sys/epoll.h>
#include <sys/ioctl.h>
#include <unistd.h>

#define READ_BYTES (1 << 16)
#define READS 8 /* most reads per epoll event, so that a long reply does not stall loktfs */

static bool socket_fail(struct transport *transport, int error)
{
	return failure_set(&transport->failure, ETCD_UNAVAILABLE,
		"%s; check that etcd is running and reachable",
		error ? strerror(error) : "it closed the connection");
}

static void events_set(struct transport *transport, int operation, bool blocked)
{
	struct epoll_event event = {EPOLLIN | (blocked ? EPOLLOUT : 0), {.u64 = transport->tag}};

	transport->blocked = blocked;
	if (epoll_ctl(transport->epoll, operation, transport->fd, &event) < 0)
		failure_local(&transport->failure, errno);
}

void transport_open(struct transport *transport, const union target *target)
{
	const int fd = socket(target->any.sa_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	/* Make close(2) discard unsent data. Otherwise the kernel would still deliver the calls of a closed connection
	 * once a network partition heals. */
	const struct linger reset = {.l_onoff = 1};

	transport->fd = fd;
	if (fd < 0 || setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int)) < 0 ||
		setsockopt(fd, SOL_SOCKET, SO_LINGER, &reset, sizeof(reset)) < 0)
		failure_local(&transport->failure, errno);
	else if (connect(fd, &target->any, sizeof(*target)) < 0 && errno != EINPROGRESS)
		socket_fail(transport, errno);
	else
		events_set(transport, EPOLL_CTL_ADD, true);
}

void transport_close(struct transport *transport)
{
	if (transport->fd >= 0) {
		/* close(2) alone would leave the socket in epoll if a forked child still has it. */
		epoll_ctl(transport->epoll, EPOLL_CTL_DEL, transport->fd, NULL);
		close(transport->fd);
	}
	tls_end(&transport->tls);
	text_finish(&transport->in);
	text_finish(&transport->out);
	text_finish(&transport->records);
	transport->fd = -1;
	transport->written = 0;
	transport->connected = transport->answered = false;
	transport->failure.result = ETCD_OK;
}

static bool bytes_take(struct transport *transport, const char *data, size_t len)
{
	if (!transport->address.tls)
		text_add(&transport->in, data, len);
	else if (!tls_read(&transport->tls, data, len, &transport->in, &transport->failure))
		return false;
	transport->answered |= transport->in.len > 0;
	return !transport->in.failed || failure_local(&transport->failure, ENOMEM);
}

static bool connect_end(struct transport *transport)
{
	int error = 0;

	getsockopt(transport->fd, SOL_SOCKET, SO_ERROR, &error, &(socklen_t){sizeof(error)});
	if (error)
		return socket_fail(transport, error);
	transport->connected = true;
	return !transport->address.tls ||
		(tls_begin(&transport->tls, &transport->failure) && bytes_take(transport, NULL, 0));
}

/* Records that the connection was closed, and returns false. If etcd has not answered yet, the message suggests the
 * other of http:// and https://. That is only a hint, because a member that is stopping also hangs up. */
static bool hangup_fail(struct transport *transport, int error)
{
	if (transport->answered || tls_is_ready(&transport->tls))
		return socket_fail(transport, error);
	return failure_set(&transport->failure, ETCD_UNAVAILABLE,
		"it closed the connection without a reply; %s",
		transport->address.tls ? "if it does not use TLS, write http://"
				       : "if it uses TLS, write https://");
}

bool transport_receive(struct transport *transport)
{
	char data[READ_BYTES];
	ssize_t got = READ_BYTES;

	if (!transport->connected)
		return connect_end(transport);
	for (unsigned i = 0; i < READS && got == READ_BYTES; i++) {
		got = recv(transport->fd, data, sizeof(data), 0);
		if (got < 0 && (errno == EAGAIN || errno == EINTR))
			return i > 0;
		if (got <= 0)
			return hangup_fail(transport, got < 0 ? errno : 0);
		if (!bytes_take(transport, data, (size_t)got))
			return false;
	}
	return true;
}

uint64_t transport_delivered(const struct transport *transport)
{
	int queued = 0;

	ioctl(transport->fd, SIOCOUTQ, &queued);
	return transport->written - (uint64_t)queued;
}

/* An error of send(2) is left to the next read, which may first find a TLS alert with the reason. */
bool transport_send(struct transport *transport)
{
	struct text *due = transport->address.tls ? &transport->records : &transport->out;

	if (!transport->connected || transport->failure.result)
		return false;
	if (transport->address.tls && !transport->out.failed && due->len == 0)
		tls_write(&transport->tls, &transport->out, due);
	if (transport->out.failed || due->failed)
		return failure_local(&transport->failure, ENOMEM);
	const ssize_t sent = due->len ? send(transport->fd, due->data, due->len, MSG_NOSIGNAL) : 0;

	if (sent > 0) {
		transport->written += (uint64_t)sent;
		due->len -= (size_t)sent;
		memmove(due->data, due->data + sent, due->len);
	}
	const bool blocked = due->len || (transport->out.len && tls_is_ready(&transport->tls));

	if (blocked != transport->blocked)
		events_set(transport, EPOLL_CTL_MOD, blocked);
	return due->len == 0 && transport->out.len == 0;
}
