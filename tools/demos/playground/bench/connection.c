/* See connection.h. Chunked HTTP replies are not supported, because the playground never sends this client any. */
#include "connection.h"

#include <errno.h>
#include <netinet/in.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <unistd.h>

#include "base/duration.h"
#include "playground/nodes/board.h"

#define LENGTH_HEADER "\r\nContent-Length:"

#define PROTOCOL "HTTP/1.1 "

enum { BUFFER_SIZE = 2 * PAYLOAD_MAX };

static int poller;
/* For each node, the part of a request that follows the path: the HTTP version and the headers that never change. */
static char heads[NODES][384];

bool connections_init(void)
{
	char path[PATH_MAX], key[256], key_header[320] = "";
	FILE *file = fopen(board_path(path, "key"), "re");

	if (file) {
		if (fscanf(file, "%255s", key) == 1)
			snprintf(key_header, sizeof(key_header), "X-Playground-Key: %s\r\n", key);
		fclose(file);
	}
	for (int node = 0; node < NODES; node++)
		snprintf(heads[node], sizeof(heads[node]), " HTTP/1.1\r\nHost: localhost:%d\r\n%s",
			board->nodes[node].port, key_header);
	return (poller = epoll_create1(EPOLL_CLOEXEC)) >= 0;
}

void connection_close(struct connection *connection)
{
	if (connection->open)
		close(connection->fd);
	free(connection->request);
	free(connection->head);
	connection->request = connection->head = NULL;
	connection->open = false;
}

static void fail(struct connection *connection, int status)
{
	connection_close(connection);
	if (!connection->status)
		connection->status = status;
}

/* Starts a new connection to `node`, and returns false on failure. It does not connect to a killed node, whose port may
 * now belong to another program. */
static bool dial(struct connection *connection, int node)
{
	struct epoll_event event = {.events = EPOLLIN | EPOLLOUT | EPOLLET, .data.ptr = connection};
	struct sockaddr_in address = {.sin_family = AF_INET,
		.sin_port = htons((uint16_t)board->nodes[node].port),
		.sin_addr.s_addr = htonl(INADDR_LOOPBACK)};

	connection_close(connection);
	connection->node = node;
	if (node_state(node) == NODE_KILLED)
		return false;
	connection->request = malloc(BUFFER_SIZE);
	connection->head = malloc(BUFFER_SIZE);
	connection->fd = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	connection->open = connection->fd >= 0;
	return connection->open && connection->request && connection->head &&
		(connect(connection->fd, (struct sockaddr *)&address, sizeof(address)) == 0 ||
			errno == EINPROGRESS) &&
		epoll_ctl(poller, EPOLL_CTL_ADD, connection->fd, &event) == 0;
}

static void transmit(struct connection *connection)
{
	const ssize_t len = send(connection->fd, connection->request + connection->sent,
		connection->request_size - connection->sent, MSG_NOSIGNAL);

	if (len >= 0)
		connection->sent += (size_t)len;
	else if (errno != EAGAIN)
		fail(connection, REPLY_LOST);
}

void connection_send(struct connection *connection, int node, const char *method, const char *path,
	const char *body)
{
	connection->busy = true;
	connection->status = 0;
	connection->began_us = monotonic_us();
	connection->sent = connection->received = connection->reply_size = 0;
	connection->body_sent = strlen(body);
	if ((!connection->open || connection->node != node) && !dial(connection, node)) {
		fail(connection, REPLY_LOST);
		return;
	}
	char *end = stpcpy(stpcpy(stpcpy(connection->request, method), " /api/items"), path);

	end = stpcpy(end, heads[node]);
	if (*body) {
		end = stpcpy(end, "Content-Type: application/json" LENGTH_HEADER);
		end += sprintf(end, " %zu\r\n", connection->body_sent);
	}
	end = stpcpy(stpcpy(end, "\r\n"), body);
	connection->request_size = (size_t)(end - connection->request);
	transmit(connection);
}

/* Sets the size of the reply if its headers are complete. */
static void head_parse(struct connection *connection)
{
	char *end = memmem(connection->head, connection->received, "\r\n\r\n", 4);
	const char *length;

	if (!end)
		return;
	*end = '\0';
	length = strstr(connection->head, LENGTH_HEADER);
	connection->body_received = length ? strtoul(length + strlen(LENGTH_HEADER), NULL, 10) : 0;
	connection->reply_size = (size_t)(end + 4 - connection->head) + connection->body_received;
}

static void receive(struct connection *connection)
{
	static char body[BUFFER_SIZE];

	do {
		const ssize_t len = connection->reply_size
			? recv(connection->fd, body, sizeof(body), 0)
			: recv(connection->fd, connection->head + connection->received,
				  BUFFER_SIZE - connection->received, 0);

		if (len <= 0) {
			if (len == 0 || errno != EAGAIN)
				fail(connection, REPLY_LOST);
			return;
		}
		connection->received += (size_t)len;
		if (!connection->reply_size)
			head_parse(connection);
	} while (!connection->reply_size || connection->received < connection->reply_size);
	if (strncmp(connection->head, PROTOCOL, strlen(PROTOCOL)) != 0 ||
		(connection->status = atoi(connection->head + strlen(PROTOCOL))) <= 0)
		fail(connection, REPLY_LOST);
}

/* ppoll() does the waiting, since the timeout of epoll_wait() counts whole milliseconds. */
void connections_wait(int64_t end_us)
{
	const int64_t left_us = end_us - monotonic_us();
	const struct timespec timeout = {left_us / 1000000, left_us % 1000000 * 1000};
	struct pollfd ready = {.fd = poller, .events = POLLIN};
	struct epoll_event events[CONCURRENCY_MAX];

	if (left_us > 0 && ppoll(&ready, 1, &timeout, NULL) <= 0)
		return;
	for (int i = 0, count = epoll_wait(poller, events, CONCURRENCY_MAX, 0); i < count; i++) {
		struct connection *connection = events[i].data.ptr;

		if (events[i].events != EPOLLOUT)
			receive(connection);
		else if (connection->sent < connection->request_size)
			transmit(connection);
	}
}

int connection_take(struct connection *connection, int64_t now_us)
{
	if (!connection->busy)
		return 0;
	if (!connection->status && now_us - connection->began_us >= REPLY_WAIT_US)
		fail(connection, REPLY_LATE);
	connection->busy = !connection->status;
	return connection->status;
}
