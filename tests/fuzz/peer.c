/* Implements the fake etcd member of peer.h. The protocol constants are from RFC 9113 (HTTP/2) and RFC 7541 (HPACK). */
#include "peer.h"

#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/param.h>
#include <unistd.h>

#include "fuzz.h"

#define FRAME_BYTES 16384
#define VALUE_BYTES 1024 /* of a header */
#define STREAMS 4096

enum { DATA = 0, HEADERS = 1, SETTINGS = 4 };
enum { END_STREAM = 1, END_HEADERS = 4 };

static size_t cut;
static struct {
	struct text wire;
	size_t taken;
	bool raw, hung_up;
	bool begun[STREAMS];
} peer;

static void frame_add(uint8_t type, uint8_t flags, int32_t stream, const char *data, size_t len)
{
	const uint8_t head[9] = {0, (uint8_t)(len >> 8), (uint8_t)len, type, flags, 0, 0,
		(uint8_t)(stream >> 8), (uint8_t)stream};

	text_add(&peer.wire, (const char *)head, sizeof(head));
	text_add(&peer.wire, data, len);
}

static void string_add(struct text *block, struct pb string)
{
	char len[11] = {(char)MIN(string.len, 127)};

	text_add(block, len, 1 + (string.len < 127 ? 0 : varint_write(len + 1, string.len - 127)));
	text_add(block, string.data, string.len);
}

static void header_add(struct text *block, const char *name, struct pb value)
{
	text_add(block, "", 1); /* a literal that is not indexed */
	string_add(block, (struct pb){name, strlen(name)});
	string_add(block, (struct pb){value.data, MIN(value.len, VALUE_BYTES)});
}

void peer_reset(size_t bytes)
{
	cut = bytes;
	text_finish(&peer.wire);
	memset(&peer, 0, sizeof(peer));
}

bool peer_has_more(void)
{
	return peer.taken < peer.wire.len;
}

bool peer_is_fresh(int32_t stream)
{
	return !peer.raw && !peer.begun[stream % STREAMS];
}

static void stream_begin(int32_t stream)
{
	if (!peer.begun[stream % STREAMS])
		frame_add(HEADERS, END_HEADERS, stream, "\x88", 1); /* :status 200 */
	peer.begun[stream % STREAMS] = true;
}

/* Frames and reads end at different places. */
void peer_data(int32_t stream, struct pb bytes)
{
	const size_t most = cut && !peer.raw ? cut * cut : FRAME_BYTES;

	stream_begin(stream);
	for (size_t at = 0; at < bytes.len; at += most)
		frame_add(DATA, 0, stream, bytes.data + at, MIN(most, bytes.len - at));
}

void peer_end(int32_t stream, const struct pb *error)
{
	struct text block = {0};

	stream_begin(stream);
	header_add(&block, "grpc-status", (struct pb){error ? "2" : "0", 1});
	if (error)
		header_add(&block, "grpc-message", *error);
	frame_add(HEADERS, END_HEADERS | END_STREAM, stream, block.data, block.len);
	text_finish(&block);
}

void peer_raw(struct pb bytes)
{
	peer.raw = true;
	text_add(&peer.wire, bytes.data, bytes.len);
}

void peer_hang_up(void)
{
	peer.hung_up = true;
}

/* The client reads the member's metrics over a second connection, which has none of the first one's state. */
static bool is_for_metrics(const struct transport *transport)
{
	return transport->tag >= QUOTA_TAG;
}

/* The descriptor is always readable, so each run of the client reads. */
void transport_open(struct transport *transport, const union target *target)
{
	struct epoll_event event = {EPOLLIN, {.u64 = transport->tag}};

	(void)target;
	transport->fd = eventfd(1, EFD_CLOEXEC);
	CHECK(epoll_ctl(transport->epoll, EPOLL_CTL_ADD, transport->fd, &event) == 0);
	if (is_for_metrics(transport))
		return;
	peer_reset(cut);
	frame_add(SETTINGS, 0, 0, NULL, 0);
}

void transport_close(struct transport *transport)
{
	if (transport->fd >= 0)
		close(transport->fd);
	text_finish(&transport->in);
	text_finish(&transport->out);
	transport->fd = -1;
	transport->connected = false;
	transport->failure.result = ETCD_OK;
	if (!is_for_metrics(transport))
		peer_reset(cut);
}

bool transport_receive(struct transport *transport)
{
	const size_t left = peer.wire.len - peer.taken;
	const size_t len = cut && !peer.raw ? MIN(left, cut) : left;

	if (is_for_metrics(transport)) {
		text_put(&transport->in,
			"HTTP/1.0 200 OK\r\n\r\netcd_server_quota_backend_bytes 3.3e+07\n");
		return true;
	}
	if (peer.hung_up)
		return failure_set(
			&transport->failure, ETCD_UNAVAILABLE, "it closed the connection");
	transport->connected = true;
	text_add(&transport->in, peer.wire.data + peer.taken, len);
	peer.taken += len;
	return len > 0;
}

bool transport_send(struct transport *transport)
{
	transport->out.len = 0;
	return true;
}

uint64_t transport_delivered(const struct transport *transport)
{
	return transport->written;
}
