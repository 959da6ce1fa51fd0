/* Manages the benchmark's non-blocking HTTP connections to the playground's nodes. Each carries one request at a time. */
#ifndef PLAYGROUND_BENCH_CONNECTION_H
#define PLAYGROUND_BENCH_CONNECTION_H

#include <stddef.h>

#include "plan.h"

/* The values that stand for an HTTP status when there is no reply: the connection failed, or the request timed out. */
enum { REPLY_LOST = -1, REPLY_LATE = -2 };

enum { REPLY_WAIT_US = 5000000, RETRY_US = 50000 };

/* An HTTP connection from the benchmark to a node. A zeroed struct is a closed connection. */
struct connection {
	bool open;
	bool busy; /* true from connection_send() until connection_take() has returned the status */
	/* The reply's HTTP status, REPLY_LOST or REPLY_LATE; 0 while the reply is incomplete. */
	int status;
	int fd, node;
	int64_t began_us;
	size_t request_size, sent, received;
	/* The bytes in the reply's headers and body; 0 until the headers are complete. */
	size_t reply_size;
	size_t body_sent, body_received;
	char *request, *head;
};

/* Initializes this module, and reads the secret key that authenticates the benchmark's requests. Returns false with errno
 * set on failure. */
bool connections_init(void);

/* Waits until any connection is ready, at most until the monotonic time `end_us`. Then sends and receives what it can. */
void connections_wait(int64_t end_us);

/* Starts an HTTP request for "/api/items" followed by `path`. Connects to `node` first if necessary. */
void connection_send(struct connection *connection, int node, const char *method, const char *path,
	const char *body);

/* If the connection's request has finished, returns its HTTP status, REPLY_LOST or REPLY_LATE, and marks the connection
 * as idle. Returns 0 if the request is still in progress, or if there is none. */
int connection_take(struct connection *connection, int64_t now_us);

/* Closes a connection and frees its buffers. */
void connection_close(struct connection *connection);

#endif
