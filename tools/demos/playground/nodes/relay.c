/* See relay.h. Each connection between two etcd members is forwarded by a thread of its own. */
#include "relay.h"

#include <errno.h>
#include <poll.h>
#include <pthread.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "board.h"
#include "base/output.h"
#include "base/system.h"

/* An etcd member sends this header with each Raft request. The digit that follows is the id of its node. */
#define SENDER "\r\nX-PeerURLs: unix://relay:"

static int own_id;

/* Returns the node that sent an HTTP request, or -1. */
static int sender_find(const char *request)
{
	const char *header = strcasestr(request, SENDER);
	int id = header ? header[strlen(SENDER)] - '0' : -1;

	return id >= 0 && id < NODES ? id : -1;
}

/* Returns true if the traffic of node `id` must be dropped, because the node is partitioned or paused. If heartbeats
 * piled up for a paused member, it would answer them all later, and etcd's leader would send the missed entries once
 * for each answer. */
static bool cut_off(int id)
{
	return id >= 0 &&
		(board->nodes[id].desired_state == NODE_PARTITIONED || board->nodes[id].paused);
}

/* Sends all `count` bytes, even if a signal cuts a send() short. Returns false on an error. */
static bool send_all(int fd, const char *bytes, ssize_t count)
{
	for (ssize_t sent; count > 0; bytes += sent, count -= sent)
		if ((sent = send(fd, bytes, count, MSG_NOSIGNAL)) < 0)
			return false;
	return true;
}

/* Copies data in both directions between another etcd member (`caller`) and this node's `member`, until one side closes
 * or either node is partitioned or paused. */
static void forward(int caller, int member)
{
	struct pollfd ends[] = {{.fd = caller, .events = POLLIN}, {.fd = member, .events = POLLIN}};
	char bytes[65536];
	int sender = -1;

	while (poll(ends, 2, -1) > 0) {
		int from = ends[0].revents ? 0 : 1;
		ssize_t count = read(ends[from].fd, bytes, sizeof(bytes) - 1);

		if (count <= 0)
			return;
		bytes[count] = '\0';
		if (from == 0 && sender < 0)
			sender = sender_find(bytes);
		if (cut_off(own_id) || cut_off(sender) || !send_all(ends[!from].fd, bytes, count))
			return;
	}
}

static void *connection_main(void *argument)
{
	int caller = (int)(intptr_t)argument, member = socket(AF_UNIX, SOCK_STREAM, 0);
	struct sockaddr_un address = {.sun_family = AF_UNIX};

	snprintf(address.sun_path, sizeof(address.sun_path), PEER_SOCKET, own_id);
	if (connect(member, (struct sockaddr *)&address, sizeof(address)) == 0)
		forward(caller, member);
	close(member);
	close(caller);
	return NULL;
}

int relay_main(int id)
{
	struct sockaddr_un address = {.sun_family = AF_UNIX};
	int listener = socket(AF_UNIX, SOCK_STREAM, 0);

	own_id = id;
	snprintf(address.sun_path, sizeof(address.sun_path), RELAY_SOCKET, id);
	unlink(address.sun_path);
	if (bind(listener, (struct sockaddr *)&address, sizeof(address)) < 0 ||
		listen(listener, SOMAXCONN) < 0) {
		say("cannot create a socket in %s: %s; choose another --dir", board_dir,
			strerror(errno));
		close(listener);
		return CODE_ERROR;
	}
	for (;;) {
		int caller = accept(listener, NULL, NULL);
		pthread_t thread;

		if (caller < 0)
			sleep_ms(10);
		else if (pthread_create(&thread, NULL, connection_main, (void *)(intptr_t)caller))
			close(caller);
		else
			pthread_detach(thread);
	}
}
