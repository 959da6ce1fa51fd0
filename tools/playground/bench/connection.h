/* Manages the benchmark's non-blocking HTTP connections to the playground's nodes. Each carries one request at a time. */
#ifndef PLAYGROUND_BENCH_CONNECTION_H
#define PLAYGROUND_BENCH_CONNECTION_H

#include <stddef.h>

#include "plan.h"

/* The statuses of a request without a reply. */
enum { REPLY_LOST = -1, REPLY_LATE = -2 };

enum { REPLY_WAIT_US = 5000000, RETRY_US = 50000 };

/* All zero is a closed connection. */
struct connection {
	bool open;
	bool busy;  /* it has a request whose result has not been taken */
	int status; /* of the reply; 0 while that is incomplete */
	int fd, node;
	int64_t began_us;
	size_t request_size, sent, received;
	size_t reply_size; /* 0 until the headers are complete */
	size_t body_sent, body_received;
	char *request, *head;
};

/* Prepares for connections, and reads the playground's key. Returns false with errno set. */
bool connections_init(void);

/* Waits for traffic until `end_us` at most, and handles it. */
void connections_wait(int64_t end_us);

/* Starts a request to /api/items + `path`. It connects to `node` if necessary. */
void connection_send(struct connection *connection, int node, const char *method, const char *path,
	const char *body);

/* Returns the status of a request that has ended, once. Otherwise returns 0. */
int connection_take(struct connection *connection, int64_t now_us);

/* Closes a connection and frees its buffers. */
void connection_close(struct connection *connection);

#endif
