/* See loop.h. The library's own thread will not do: in version 0.9.75, when epoll returns a full
 * list of events, it waits for more before it handles any. */
#include "loop.h"

#include <errno.h>
#include <poll.h>
#include <stdatomic.h>
#include <stdio.h>
#include <string.h>
#include <sys/eventfd.h>

#include "thread.h"

static struct MHD_Daemon *servers[LOOP_SERVERS + 1];
static int bell;
static atomic_bool rung;

void loop_resume(struct MHD_Connection *connection)
{
	MHD_resume_connection(connection);
	if (!atomic_exchange(&rung, true))
		eventfd_write(bell, 1);
}

static void loop_wait(void)
{
	struct pollfd ready[1 + LOOP_SERVERS] = {{bell, POLLIN}};
	int count = 1, wait_ms = -1;

	for (struct MHD_Daemon **server = servers; *server; server++) {
		MHD_UNSIGNED_LONG_LONG ms;

		ready[count++] = (struct pollfd){
			MHD_get_daemon_info(*server, MHD_DAEMON_INFO_EPOLL_FD)->epoll_fd, POLLIN};
		if (MHD_get_timeout(*server, &ms) == MHD_YES && ms < (unsigned)wait_ms)
			wait_ms = (int)ms;
	}
	if (poll(ready, (nfds_t)count, wait_ms) > 0 && ready[0].revents) {
		eventfd_read(bell, &(eventfd_t){0});
		rung = false;
	}
}

static void *loop_main(void *unused)
{
	for (;; loop_wait())
		for (struct MHD_Daemon **server = servers; *server; server++)
			MHD_run(*server);
	return unused;
}

bool loop_start(struct MHD_Daemon *const all[LOOP_SERVERS])
{
	memcpy(servers, all, LOOP_SERVERS * sizeof(*all));
	if ((bell = eventfd(0, EFD_CLOEXEC)) >= 0)
		return web_thread(loop_main, NULL);
	fprintf(stderr, "lokt-playground: cannot start the web server: %s; check `ulimit -n`\n",
		strerror(errno));
	return false;
}
