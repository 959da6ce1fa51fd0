/* See clients.h. */
#include "clients.h"

#include <netinet/in.h>
#include <pthread.h>

#include "base/system.h"

enum { ROW_BITS = 9, ROW_SIZE = 16 };

struct client {
	uint32_t address;
	int connections;
	double tokens[BUCKETS];
	int64_t filled_ms[BUCKETS]; /* when `tokens` was last updated; 0 means a full bucket */
};

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static struct client table[1 << ROW_BITS][ROW_SIZE], local;

/* Returns the table entry of `address`, and creates it if necessary. A new entry replaces the one in its row that has
 * no connections and has been idle longest. Returns NULL if all entries of the row have connections. 127.0.0.1 has an
 * entry of its own. */
static struct client *find(uint32_t address)
{
	struct client *row = table[address * 2654435761u >> (32 - ROW_BITS)], *idle = NULL;

	if (address == INADDR_LOOPBACK)
		return &local;
	for (struct client *each = row; each < row + ROW_SIZE; each++) {
		if (each->address == address)
			return each;
		if (!each->connections &&
			(!idle ||
				each->filled_ms[BUCKET_REQUESTS] <
					idle->filled_ms[BUCKET_REQUESTS]))
			idle = each;
	}
	if (idle)
		*idle = (struct client){.address = address};
	return idle;
}

static int connections_add(uint32_t address, int change)
{
	struct client *client;
	int count = 0;

	pthread_mutex_lock(&mutex);
	if ((client = find(address)))
		count = client->connections += change;
	pthread_mutex_unlock(&mutex);
	return count;
}

int clients_connect(uint32_t address)
{
	return connections_add(address, 1);
}

void clients_disconnect(uint32_t address)
{
	connections_add(address, -1);
}

bool clients_take(uint32_t address, enum bucket bucket, double rate, double size)
{
	struct client *client;
	bool taken = false;

	pthread_mutex_lock(&mutex);
	if ((client = find(address))) {
		int64_t now = monotonic_ms(), before = client->filled_ms[bucket];
		double tokens = client->tokens[bucket] + (double)(now - before) * rate / 1000;

		if (!before || tokens > size)
			tokens = size;
		taken = tokens >= 1;
		client->tokens[bucket] = taken ? tokens - 1 : tokens;
		client->filled_ms[bucket] = now;
	}
	pthread_mutex_unlock(&mutex);
	return taken;
}
