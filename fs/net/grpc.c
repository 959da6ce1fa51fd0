/* See grpc.h. */
#include "grpc.h"

#include <errno.h>
#include <nghttp2/nghttp2.h>
#include <stdio.h>

#define PREFIX_BYTES 5 /* before a message: a flag for compression, and the length */
/* The HTTP/2 flow-control window. A reply waits behind at most this many bytes of other replies, which take 0.4 s at 10
 * Mbit/s. */
#define WINDOW_BYTES (512 << 10)
#define RESPONSE_BYTES (256 << 20) /* the limit on the buffered responses of one call */
#define SEND_BYTES (1 << 17)       /* how much is collected for one system call */

static struct rpc *rpc_find(struct grpc *grpc, int32_t id)
{
	for (struct list *at = grpc->running.next; at != &grpc->running; at = at->next)
		if (container_of(at, struct rpc, link)->id == id)
			return container_of(at, struct rpc, link);
	return NULL;
}

static void rpc_detach(struct rpc *rpc)
{
	list_remove(&rpc->link);
	rpc->id = 0;
}

static void protocol_fail(struct grpc *grpc, int error)
{
	struct failure *failure = &grpc->transport.failure;

	if (error == NGHTTP2_ERR_NOMEM)
		failure_local(failure, ENOMEM);
	else if (grpc->ready)
		failure_set(failure, ETCD_UNAVAILABLE, "HTTP/2 failed (%s); see etcd's log",
			nghttp2_strerror(error));
	else
		failure_set(failure, ETCD_REFUSED,
			"it does not speak gRPC; use one of etcd's --advertise-client-urls");
}

static ssize_t on_request(nghttp2_session *session, int32_t id, uint8_t *to, size_t room,
	uint32_t *flags, nghttp2_data_source *source, void *grpc)
{
	struct rpc *rpc = rpc_find(grpc, id);
	size_t len = 0;

	(void)session, (void)source;
	if (!rpc)
		return NGHTTP2_ERR_TEMPORAL_CALLBACK_FAILURE;
	while (rpc->sent < PREFIX_BYTES && len < room)
		to[len++] =
			(uint8_t)((uint64_t)rpc->request.len >> 8 * (PREFIX_BYTES - ++rpc->sent));
	const size_t left = PREFIX_BYTES + rpc->request.len - rpc->sent;
	const size_t part = left < room - len ? left : room - len;

	if (part)
		memcpy(to + len, rpc->request.data + (rpc->sent - PREFIX_BYTES), part);
	rpc->sent += part;
	if (part == left)
		*flags |=
			NGHTTP2_DATA_FLAG_EOF | (rpc->stream ? NGHTTP2_DATA_FLAG_NO_END_STREAM : 0);
	return (ssize_t)(len + part);
}

static int on_data(nghttp2_session *session, uint8_t flags, int32_t id, const uint8_t *data,
	size_t len, void *context)
{
	struct grpc *grpc = context;
	struct rpc *rpc = rpc_find(grpc, id);

	(void)session, (void)flags;
	if (!rpc || len == 0)
		return 0;
	if (rpc->responses.len > RESPONSE_BYTES || !text_reserve(&rpc->responses, len))
		failure_local(&grpc->transport.failure, ENOMEM);
	else
		text_add(&rpc->responses, (const char *)data, len);
	return 0;
}

/* Stores a call's status or error message from a response header. libnghttp2 ends `name` and `value` with a NUL. */
static int on_header(nghttp2_session *session, const nghttp2_frame *frame, const uint8_t *name,
	size_t name_len, const uint8_t *value, size_t len, uint8_t flags, void *grpc)
{
	struct rpc *rpc = rpc_find(grpc, frame->hd.stream_id);
	const char *key = (const char *)name, *text = (const char *)value;

	(void)session, (void)name_len, (void)flags;
	if (!rpc)
		return 0;
	if (strcmp(key, "grpc-status") == 0)
		rpc->succeeded = strcmp(text, "0") == 0;
	else if (strcmp(key, "grpc-message") == 0)
		pb_copy(rpc->error, sizeof(rpc->error), (struct pb){text, len});
	else if (strcmp(key, ":status") == 0 && strcmp(text, "200") != 0)
		snprintf(rpc->error, sizeof(rpc->error), "HTTP status %s", text);
	return 0;
}

static int on_frame(nghttp2_session *session, const nghttp2_frame *frame, void *context)
{
	struct grpc *grpc = context;
	struct rpc *rpc = rpc_find(grpc, frame->hd.stream_id);

	(void)session;
	if (frame->hd.type == NGHTTP2_SETTINGS)
		grpc->ready = true;
	else if (frame->hd.type == NGHTTP2_GOAWAY)
		failure_set(&grpc->transport.failure, ETCD_UNAVAILABLE,
			"it is closing the connection; check that etcd is running");
	else if (rpc && (frame->hd.flags & NGHTTP2_FLAG_END_STREAM))
		rpc->ended = true;
	return 0;
}

static int on_close(nghttp2_session *session, int32_t id, uint32_t error, void *grpc)
{
	struct rpc *rpc = rpc_find(grpc, id);

	(void)session;
	if (!rpc)
		return 0;
	if (!rpc->ended && !rpc->error[0])
		snprintf(rpc->error, sizeof(rpc->error), "stream reset, %s",
			nghttp2_http2_strerror(error));
	rpc->ended = true;
	rpc_detach(rpc);
	return 0;
}

static bool session_begin(struct grpc *grpc)
{
	const nghttp2_settings_entry settings[] = {{NGHTTP2_SETTINGS_ENABLE_PUSH, 0},
		{NGHTTP2_SETTINGS_INITIAL_WINDOW_SIZE, WINDOW_BYTES}};
	nghttp2_session_callbacks *callbacks;
	nghttp2_session *session;

	if (nghttp2_session_callbacks_new(&callbacks) != 0)
		return false;
	nghttp2_session_callbacks_set_on_data_chunk_recv_callback(callbacks, on_data);
	nghttp2_session_callbacks_set_on_header_callback(callbacks, on_header);
	nghttp2_session_callbacks_set_on_frame_recv_callback(callbacks, on_frame);
	nghttp2_session_callbacks_set_on_stream_close_callback(callbacks, on_close);
	if (nghttp2_session_client_new(&session, callbacks, grpc) == 0)
		grpc->session = session;
	nghttp2_session_callbacks_del(callbacks);
	return grpc->session && nghttp2_submit_settings(grpc->session, 0, settings, 2) == 0 &&
		nghttp2_session_set_local_window_size(grpc->session, 0, 0, WINDOW_BYTES) == 0;
}

void grpc_open(struct grpc *grpc, const union target *target)
{
	list_init(&grpc->running);
	if (session_begin(grpc))
		transport_open(&grpc->transport, target);
	else
		protocol_fail(grpc, NGHTTP2_ERR_NOMEM);
}

void grpc_close(struct grpc *grpc)
{
	while (grpc->session && !list_empty(&grpc->running))
		rpc_detach(container_of(grpc->running.next, struct rpc, link));
	nghttp2_session_del(grpc->session);
	grpc->session = NULL;
	grpc->ready = false;
	transport_close(&grpc->transport);
}

bool grpc_receive(struct grpc *grpc)
{
	struct text *in = &grpc->transport.in;

	if (!grpc->session || grpc->transport.failure.result)
		return false;
	const bool alive = transport_receive(&grpc->transport);

	if (in->len) {
		const ssize_t used =
			nghttp2_session_mem_recv(grpc->session, (const uint8_t *)in->data, in->len);

		if (used < 0)
			protocol_fail(grpc, (int)used);
		in->len = 0;
	}
	return alive;
}

void grpc_send(struct grpc *grpc)
{
	struct transport *transport = &grpc->transport;
	const uint8_t *data;
	ssize_t len = 1;

	if (!transport->connected || transport->failure.result)
		return;
	do {
		while (transport->out.len < SEND_BYTES &&
			(len = nghttp2_session_mem_send(grpc->session, &data)) > 0)
			text_add(&transport->out, (const char *)data, (size_t)len);
	} while (transport_send(transport) && len > 0);
	if (len < 0 || !nghttp2_session_want_read(grpc->session))
		protocol_fail(grpc, len < 0 ? (int)len : NGHTTP2_ERR_PROTO);
}

/* Probes with an empty SETTINGS frame instead of PING, because etcd hangs up on a client that sends PING more often
 * than every 5 s. */
void grpc_probe(struct grpc *grpc)
{
	const int error = nghttp2_submit_settings(grpc->session, 0, NULL, 0);

	if (error)
		protocol_fail(grpc, error);
}

static nghttp2_nv header(const char *name, const char *value)
{
	return (nghttp2_nv){(uint8_t *)name, (uint8_t *)value, strlen(name), strlen(value), 0};
}

void grpc_start(struct grpc *grpc, struct rpc *rpc, const char *token)
{
	const struct address *address = &grpc->transport.address;
	nghttp2_nv headers[9] = {header(":method", "POST"),
		header(":scheme", address->tls ? "https" : "http"),
		header(":authority", address->authority), header(":path", rpc->path),
		header("content-type", "application/grpc"), header("te", "trailers")};
	size_t count = 6;
	char timeout[16];

	snprintf(timeout, sizeof(timeout), "%dS", GRPC_DEADLINE_S);
	if (!rpc->stream)
		headers[count++] = header("grpc-timeout", timeout);
	if (rpc->needs_leader)
		headers[count++] = header("hasleader", "true");
	if (token)
		headers[count++] = header("token", token);
	const int32_t id = nghttp2_submit_request(grpc->session, NULL, headers, count,
		&(nghttp2_data_provider){.read_callback = on_request}, NULL);

	rpc->sent = rpc->taken = rpc->responses.len = 0;
	rpc->ended = rpc->succeeded = false;
	rpc->error[0] = '\0';
	if (id < 0) {
		protocol_fail(grpc, id);
		return;
	}
	rpc->id = id;
	list_add_before(&grpc->running, &rpc->link);
}

void grpc_stop(struct grpc *grpc, struct rpc *rpc)
{
	if (!rpc->id)
		return;
	const int error = nghttp2_submit_rst_stream(grpc->session, 0, rpc->id, NGHTTP2_CANCEL);

	if (error)
		protocol_fail(grpc, error);
	rpc_detach(rpc);
}

bool grpc_response(struct rpc *rpc, struct pb *message)
{
	struct text *responses = &rpc->responses;
	const size_t left = responses->len - rpc->taken;
	uint32_t len = 0;

	if (left >= PREFIX_BYTES) {
		memcpy(&len, responses->data + rpc->taken + 1, sizeof(len));
		*message = (struct pb){responses->data + rpc->taken + PREFIX_BYTES, ntohl(len)};
		if (message->len <= left - PREFIX_BYTES) {
			rpc->taken += PREFIX_BYTES + message->len;
			return true;
		}
	}
	if (rpc->taken)
		memmove(responses->data, responses->data + rpc->taken, left);
	responses->len = left;
	rpc->taken = 0;
	return false;
}
