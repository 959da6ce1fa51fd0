/* See fixture.h. */
#include "fixture.h"

#include <stdio.h>
#include <string.h>

#include "base/duration.h"
#include "payload.h"
#include "playground/nodes/board.h"
#include "shared.h"

enum { PATIENCE_US = 3 * REPLY_WAIT_US };

static size_t payload_size;

void fixture_send(struct connection *connection, int node, enum operation operation, unsigned item)
{
	static const char *const methods[] = {"POST", "PUT", "GET", "DELETE"};
	char path[48], body[PAYLOAD_MAX + 128];

	snprintf(path, sizeof(path), "/%xbe0c400-0000-4000-8000-%012u", item % 16, item);
	body[0] = '\0';
	if (operation == OP_CREATE)
		snprintf(body, sizeof(body),
			"{\"id\":\"%s\",\"name\":\"Benchmark %u\",\"description\":\"%.*s\"}",
			path + 1, item, (int)payload_size, payload_next(payload_size));
	if (operation == OP_WRITE)
		strcpy(mempcpy(stpcpy(body, "{\"description\":\""), payload_next(payload_size),
			       payload_size),
			"\"}");
	connection_send(
		connection, node, methods[operation], operation == OP_CREATE ? "" : path, body);
}

int fixture_node(int node)
{
	for (int i = 0; i < NODES; i++)
		if (node_state((node + i) % NODES) == NODE_RUNNING)
			return (node + i) % NODES;
	return node % NODES;
}

bool fixture_gone(void)
{
	for (int id = 0; id < NODES; id++)
		if (!board->nodes[id].quit && board_claimed(id))
			return false;
	return true;
}

/* Returns true if the playground has stopped, or if the run is to stop and too few nodes are left to take a write. */
static bool hopeless(void)
{
	int up = 0;

	for (int id = 0; id < NODES; id++)
		up += node_state(id) == NODE_RUNNING || node_state(id) == NODE_STARTING;
	return fixture_gone() || (shared_stopping() && up <= NODES / 2);
}

/* Performs `operation` on every item, with retries. If an item to be created exists already, it is overwritten. Returns
 * false if it gives up. A run that is to stop sends only deletions. It still waits for its other replies, because an item
 * that is created after its deletion would stay. */
static bool for_all(enum operation operation, int first_node)
{
	struct connection connections[FIXTURE_ITEMS] = {0};
	const int64_t end_us = monotonic_us() + PATIENCE_US;
	bool done[FIXTURE_ITEMS] = {0};
	int left = FIXTURE_ITEMS;

	for (int64_t now_us; left > 0 && (now_us = monotonic_us()) < end_us && !hopeless();) {
		const int node = fixture_node(first_node);
		const bool sending = operation == OP_DELETE || !shared_stopping();
		bool waiting = false;

		for (unsigned i = 0; i < FIXTURE_ITEMS; i++) {
			struct connection *connection = &connections[i];
			const int status = connection_take(connection, now_us);

			if (status / 100 == 2 || (status == 404 && operation == OP_DELETE)) {
				done[i] = true;
				left--;
			} else if (sending && status == 409) {
				fixture_send(connection, node, OP_WRITE, i);
			} else if (sending && !done[i] && !connection->busy &&
				now_us - connection->began_us >= RETRY_US) {
				fixture_send(connection, node, operation, i);
			}
			waiting |= connection->busy;
		}
		if (!sending && !waiting)
			break;
		connections_wait(left > 0 ? now_us + RETRY_US : now_us);
	}
	for (int i = 0; i < FIXTURE_ITEMS; i++)
		connection_close(&connections[i]);
	return left == 0;
}

/* Each node answers reads from its own copy of the data, so this also waits until every running node has the items. */
bool fixture_create(size_t size)
{
	bool ready;

	payload_size = size;
	ready = for_all(OP_CREATE, 0);
	for (int node = 1; ready && node < NODES; node++)
		ready = for_all(OP_READ, node);
	return ready;
}

bool fixture_remove(void)
{
	return for_all(OP_DELETE, 0);
}
