/* See scribe.h. A node sends the scribe thread a datagram with a file name and the lines to append to that file. The
 * reply is 0 or an errno. */
#include "scribe.h"

#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <sys/un.h>
#include <unistd.h>

#include "base/duration.h"
#include "playground/nodes/parts.h"
#include "playground/nodes/view.h"
#include "playground/web/thread.h"

/* How long the scribe waits at most for the other nodes' changes, so that they share one commit. If it is much shorter, a
 * slow machine sends half-full commits, and handles about a tenth fewer large writes a second. */
#define ROUND_US 20000
#define SHUN_US 2000000 /* after a failure, this node asks no scribe for this long */

struct round {
	int count;
	struct sockaddr_un senders[NODES];
	socklen_t sizes[NODES];
	size_t len;
	char lines[LOGFILE_APPEND_MAX];
};

static int own_id, inlet;
static struct logfile file;

static struct sockaddr_un address_of(int id)
{
	struct sockaddr_un address = {.sun_family = AF_UNIX};

	snprintf(address.sun_path, sizeof(address.sun_path), NODE_NAME "/scribe", id);
	return address;
}

static bool is_readable(int fd, int64_t within_us)
{
	const struct timespec wait = {0, within_us > 0 ? within_us * 1000 : 0};

	return ppoll(&(struct pollfd){.fd = fd, .events = POLLIN}, 1, &wait, NULL) > 0;
}

static void round_end(struct round *round)
{
	const int err = file.fd < 0 ? EBADF : logfile_append(&file, round->lines, round->len);

	for (int i = 0; i < round->count; i++)
		sendto(inlet, &err, sizeof(err), MSG_DONTWAIT,
			(struct sockaddr *)&round->senders[i], round->sizes[i]);
	if (err != 0)
		logfile_close(&file);
	round->count = 0;
	round->len = 0;
}

static void round_add(struct round *round)
{
	char bytes[ITEM_ID_SIZE + SCRIBE_SHARE];
	struct sockaddr_un sender;
	socklen_t size = sizeof(sender);
	const ssize_t len =
		recvfrom(inlet, bytes, sizeof(bytes), 0, (struct sockaddr *)&sender, &size);

	if (len <= ITEM_ID_SIZE || bytes[ITEM_ID_SIZE - 1])
		return;
	if (file.fd < 0 || strcmp(file.name, bytes) != 0) {
		if (round->count > 0)
			round_end(round);
		logfile_open(&file, bytes);
	}
	round->senders[round->count] = sender;
	round->sizes[round->count++] = size;
	memcpy(round->lines + round->len, bytes + ITEM_ID_SIZE, (size_t)len - ITEM_ID_SIZE);
	round->len += (size_t)len - ITEM_ID_SIZE;
}

/* Runs the scribe thread. Each round collects lines from the nodes, and appends them with one write. A round waits for
 * as many senders as the previous round had, plus one if a datagram arrived during that round's write. It waits at most
 * a microsecond for each byte of the previous round, up to ROUND_US. */
static void *scribe_main(void *unused)
{
	static struct round round;

	for (int64_t expected = 0, wait_us = 0;; expected += is_readable(inlet, 0)) {
		while (round.count == 0)
			round_add(&round);
		const int64_t end_us = monotonic_us() + wait_us;

		while (round.count < NODES &&
			is_readable(inlet, round.count < expected ? end_us - monotonic_us() : 0))
			round_add(&round);
		expected = round.count;
		wait_us = MIN((int64_t)round.len, ROUND_US);
		round_end(&round);
	}
	return unused;
}

bool scribe_start(const struct web_options *options)
{
	const struct sockaddr_un address = address_of(own_id = options->node_id);

	logfile_init(&file, options->mount, "");
	unlink(address.sun_path);
	inlet = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	if (inlet >= 0 && fchmod(inlet, 0600) == 0 &&
		bind(inlet, (const struct sockaddr *)&address, sizeof(address)) == 0)
		return web_thread(scribe_main, NULL);
	fprintf(stderr, "lokt-playground: cannot create a socket in %s: %s; choose another --dir\n",
		options->dir, strerror(errno));
	return false;
}

/* Returns a socket that is connected to the scribe of node `id`, or -1. The bind() without a path makes Linux choose an
 * address for the socket, which the scribe needs for its reply. */
static int outlet_open(int id)
{
	const struct sockaddr_un address = address_of(id);
	const int fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);

	if (fd < 0 ||
		(bind(fd, (const struct sockaddr *)&address, sizeof(sa_family_t)) == 0 &&
			connect(fd, (const struct sockaddr *)&address, sizeof(address)) == 0))
		return fd;
	close(fd);
	return -1;
}

/* Returns the id of the node that is etcd's leader, or -1 unless both that node and this one can grant locks. */
static int leader_now(void)
{
	const struct view view = view_take();

	return view.nodes[own_id].serves && view.nodes[view.leader].serves ? view.leader : -1;
}

enum scribing scribe_ask(const struct logfile *log, const char *lines, size_t len)
{
	static int outlet = -1, scribe = -1;
	static int64_t shunned_us;
	const int leader = leader_now();
	struct iovec parts[] = {{(void *)log->name, ITEM_ID_SIZE}, {(void *)lines, len}};
	bool sent;
	int err;

	if (leader < 0 || len > SCRIBE_SHARE || monotonic_us() < shunned_us)
		return SCRIBE_UNASKED;
	if (leader != scribe) {
		if (outlet >= 0)
			close(outlet);
		outlet = outlet_open(scribe = leader);
	}
	sent = writev(outlet, parts, 2) > 0;
	if (sent && is_readable(outlet, SCRIBE_WAIT_US) &&
		read(outlet, &err, sizeof(err)) == sizeof(err) && err == 0)
		return SCRIBE_DONE;
	scribe = -1;
	shunned_us = monotonic_us() + SHUN_US;
	return sent ? SCRIBE_UNSURE : SCRIBE_UNASKED;
}
