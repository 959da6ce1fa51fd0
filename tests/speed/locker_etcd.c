/* Lets the benchmark take locks through etcd's own lock API, or make plain commits to etcd. Each process uses one gRPC
 * connection. */
#include "locker.h"

#include <arpa/inet.h>
#include <errno.h>
#include <netinet/tcp.h>
#include <nghttp2/nghttp2.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define PREFIX 5 /* bytes before each message: not compressed, and its length */
#define LEASE_S 600
#define LARGE_VALUE 1024 /* bytes */
#define HEADER(name, value)                                                                        \
	{                                                                                          \
		(uint8_t *)(uintptr_t)(name), (uint8_t *)(uintptr_t)(value), strlen(name),         \
			strlen(value), 0                                                           \
	}

struct etcd {
	struct locker locker;
	int fd;
	nghttp2_session *session;
	uint8_t request[128 + LARGE_VALUE];
	size_t len;
	bool answered, ended;
	char name[32];
};

static void number_put(struct etcd *etcd, unsigned field, unsigned number)
{
	etcd->request[etcd->len++] = (uint8_t)(field << 3);
	for (; number > 127; number >>= 7)
		etcd->request[etcd->len++] = (uint8_t)(number | 128);
	etcd->request[etcd->len++] = (uint8_t)number;
}

static void string_put(struct etcd *etcd, unsigned field, const char *string)
{
	etcd->len += (size_t)sprintf((char *)etcd->request + etcd->len, "%c%c%s", field << 3 | 2,
		(int)strlen(string), string);
}

static ssize_t request_read(nghttp2_session *session, int32_t id, uint8_t *to, size_t room,
	uint32_t *flags, nghttp2_data_source *source, void *context)
{
	const struct etcd *etcd = context;

	(void)session, (void)id, (void)source;
	if (room < etcd->len)
		return NGHTTP2_ERR_CALLBACK_FAILURE;
	memcpy(to, etcd->request, etcd->len);
	*flags = NGHTTP2_DATA_FLAG_EOF;
	return (ssize_t)etcd->len;
}

/* A call that fails has no message in its response. */
static int frame_take(nghttp2_session *session, const nghttp2_frame *frame, void *context)
{
	struct etcd *etcd = context;

	(void)session;
	etcd->answered |= frame->hd.type == NGHTTP2_DATA;
	etcd->ended |=
		frame->hd.type == NGHTTP2_HEADERS && (frame->hd.flags & NGHTTP2_FLAG_END_STREAM);
	return 0;
}

/* Sends the request and waits for its response. Returns 0 or an errno. */
static int call(struct etcd *etcd, const char *path)
{
	const nghttp2_nv headers[] = {HEADER(":method", "POST"), HEADER(":scheme", "http"),
		HEADER(":path", path), HEADER(":authority", "localhost"),
		HEADER("content-type", "application/grpc"), HEADER("te", "trailers")};
	uint8_t bytes[4096];

	etcd->request[PREFIX - 2] = (uint8_t)((etcd->len - PREFIX) >> 8);
	etcd->request[PREFIX - 1] = (uint8_t)(etcd->len - PREFIX);
	etcd->answered = etcd->ended = false;
	nghttp2_submit_request(etcd->session, NULL, headers, 6,
		&(nghttp2_data_provider){.read_callback = request_read}, NULL);
	while (!etcd->ended) {
		const uint8_t *frame;
		ssize_t len, all = 0;

		for (; all < 2048 && (len = nghttp2_session_mem_send(etcd->session, &frame)) > 0;
			all += len)
			memcpy(bytes + all, frame, (size_t)len);
		if ((all && write(etcd->fd, bytes, (size_t)all) != all) ||
			(len = read(etcd->fd, bytes, sizeof(bytes))) <= 0 ||
			nghttp2_session_mem_recv(etcd->session, bytes, (size_t)len) < 0)
			return ECONNRESET;
	}
	etcd->len = PREFIX;
	return etcd->answered ? 0 : EPROTO;
}

static int etcd_lock(struct locker *locker)
{
	struct etcd *etcd = (struct etcd *)locker;

	string_put(etcd, 1, etcd->name);
	number_put(etcd, 2, (unsigned)getpid());
	return call(etcd, "/v3lockpb.Lock/Lock");
}

/* The key of a hold is the lock's name and the id of the lease. */
static int etcd_unlock(struct locker *locker)
{
	struct etcd *etcd = (struct etcd *)locker;
	char key[48];

	snprintf(key, sizeof(key), "%s/%x", etcd->name, (unsigned)getpid());
	string_put(etcd, 1, key);
	return call(etcd, "/v3lockpb.Lock/Unlock");
}

static int etcd_put(struct locker *locker)
{
	struct etcd *etcd = (struct etcd *)locker;

	string_put(etcd, 1, etcd->name);
	return call(etcd, "/etcdserverpb.KV/Put");
}

/* The value is what the buffer happens to hold, since etcd neither compresses nor compares it. */
static int etcd_put_large(struct locker *locker)
{
	struct etcd *etcd = (struct etcd *)locker;

	string_put(etcd, 1, etcd->name);
	const size_t tag = etcd->len;

	number_put(etcd, 2, LARGE_VALUE);
	etcd->request[tag] |= 2; /* makes that number the length of the bytes that follow */
	etcd->len += LARGE_VALUE;
	return call(etcd, "/etcdserverpb.KV/Put");
}

static int nothing(struct locker *locker)
{
	(void)locker;
	return 0;
}

static void etcd_destroy(struct locker *locker)
{
	struct etcd *etcd = (struct etcd *)locker;

	number_put(etcd, 1, (unsigned)getpid());
	call(etcd, "/etcdserverpb.Lease/LeaseRevoke");
	nghttp2_session_del(etcd->session);
	close(etcd->fd);
}

/* Connects, and takes a lease that has the process's id. A process ends if this fails, so nothing is freed then. */
static struct locker *etcd_create(const char *port, const char *name, const struct locker_ops *ops)
{
	static struct etcd etcd;
	const struct sockaddr_in address = {.sin_family = AF_INET,
		.sin_port = htons((uint16_t)atoi(port)),
		.sin_addr = {htonl(INADDR_LOOPBACK)}};
	nghttp2_session_callbacks *callbacks;

	etcd = (struct etcd){
		.locker.ops = ops, .fd = socket(AF_INET, SOCK_STREAM, 0), .len = PREFIX};
	snprintf(etcd.name, sizeof(etcd.name), "%s", name);
	if (connect(etcd.fd, (const struct sockaddr *)&address, sizeof(address)) != 0 ||
		nghttp2_session_callbacks_new(&callbacks) != 0)
		return NULL;
	setsockopt(etcd.fd, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
	nghttp2_session_callbacks_set_on_frame_recv_callback(callbacks, frame_take);
	if (nghttp2_session_client_new(&etcd.session, callbacks, &etcd) != 0)
		return NULL;
	nghttp2_session_callbacks_del(callbacks);
	nghttp2_submit_settings(etcd.session, 0, NULL, 0);
	number_put(&etcd, 1, LEASE_S);
	number_put(&etcd, 2, (unsigned)getpid());
	return (errno = call(&etcd, "/etcdserverpb.Lease/LeaseGrant")) == 0 ? &etcd.locker : NULL;
}

struct locker *locker_etcd_create(const char *port, const char *name)
{
	static const struct locker_ops ops = {etcd_lock, etcd_unlock, etcd_destroy};

	return etcd_create(port, name, &ops);
}

struct locker *locker_commit_create(const char *port, const char *name)
{
	static const struct locker_ops ops = {etcd_put, nothing, etcd_destroy};

	return etcd_create(port, name, &ops);
}

struct locker *locker_large_put_create(const char *port, const char *name)
{
	static const struct locker_ops ops = {etcd_put_large, nothing, etcd_destroy};

	return etcd_create(port, name, &ops);
}
