/* See session.h. */
#include "session.h"

#include <errno.h>
#include <linux/fuse.h>
#include <poll.h>
#include <string.h>
#include <syslog.h>
#include <unistd.h>

#include "fs/files/common/daemon.h"
#include "fs/files/plain/part.h"
#include "fs/files/common/request.h"
#include "fs/system/fuse/fuse.h"
#include "fs/system/fuse/libfuse.h"
#include "fs/system/message.h"
#include "fs/system/fuse/wire.h"
#include "lagging.h"
#include "loading.h"
#include "ops.h"
#include "releases.h"
#include "unnamed.h"

void session_init(void *userdata, struct fuse_conn_info *conn)
{
	struct daemon *daemon = userdata;

	(void)conn;
	daemon->ready = true;
}

bool session_open(struct daemon *daemon, int fuse)
{
	const struct libfuse_setup setup = {.ops = &ops_table,
		.userdata = daemon,
		.flag = daemon->options.debug ? "-d" : NULL,
		.options = daemon->options.fuse};

	daemon->room = wire_room();
	daemon->session = libfuse_adopt(&setup, fuse);
	return daemon->session != NULL;
}

void session_close(struct daemon *daemon)
{
	if (daemon->session)
		fuse_session_destroy(daemon->session);
	daemon->session = NULL;
	daemon->buffer = NULL;
}

bool session_has_ended(void *context)
{
	const struct daemon *daemon = context;
	struct pollfd connection = {fuse_session_fd(daemon->session), POLLIN, 0};

	return poll(&connection, 1, 0) > 0 && (connection.revents & POLLERR);
}

size_t session_read(struct daemon *daemon)
{
	daemon->buffer = spool_intake(&daemon->carry.spool);

	const ssize_t len =
		wire_receive(fuse_session_fd(daemon->session), daemon->buffer, daemon->room);

	if (len > 0)
		spool_advance(&daemon->carry.spool, (size_t)len);
	if (len >= 0)
		return (size_t)len;
	if (errno == ENODEV) /* unmounted, or aborted */
		fuse_session_exit(daemon->session);
	else
		message(LOG_WARNING, "cannot read a FUSE request: %s", strerror(errno));
	return 0;
}

void *session_buffer(struct daemon *daemon)
{
	return daemon->buffer;
}

/* Passes a request to libfuse. Returns true if libfuse called one of our operations. */
static bool request_pass(struct daemon *daemon, void *data, size_t len)
{
	daemon->call.heard = false;
	libfuse_process(daemon->session, data, len);
	return daemon->call.heard;
}

/* libfuse allocates a handle for a POLL that asks for a wake-up, and replies ENOMEM if it cannot. The kernel reports that as
 * POLLERR, which means that the lock is lost. So the reply and the wake-up are passed separately, and the latter is retried. */
static void poll_pass(struct daemon *daemon, void *data, size_t len)
{
	struct wire_poll wakeup;
	const bool sleeps = wire_poll_split(data, &wakeup);

	if (request_pass(daemon, data, len) && sleeps)
		while (!request_pass(daemon, &wakeup, sizeof(wakeup)))
			usleep(1000);
}

/* libfuse clears FATTR_FH in the bytes of a SETATTR, so it gets a copy. The next server may read the original in the spool, and
 * would take an ftruncate(2) for a truncate(2): it would check the file's mode, and not the descriptor's fence. */
static void setattr_pass(struct daemon *daemon, const void *data, size_t len)
{
	struct {
		struct fuse_in_header header;
		struct fuse_setattr_in body;
	} copy = {0};

	memcpy(&copy, data, len < sizeof(copy) ? len : sizeof(copy));
	libfuse_process(daemon->session, &copy, sizeof(copy));
}

/* The first request says what the kernel can: the next server has to hear it too. */
static void init_keep(struct carry_head *head, const void *data, size_t len)
{
	if (len > CARRY_INIT_MAX || head->init_len)
		return;
	memcpy(head->init, data, len);
	in_this_order(); /* complete before it counts; so below */
	head->init_len = (uint32_t)len;
}

/* Notes a request before it is handled, for the server that may have to go on. */
static void intake_note(
	struct daemon *daemon, const struct wire *wire, const void *data, size_t len)
{
	struct carry_head *head = daemon->carry.head;
	struct carry_file *file;

	daemon->call.unique = 0;
	if (wire->kind == WIRE_SILENT)
		return;
	daemon->call.unique = daemon->host.call.unique = wire->unique;
	daemon->host.call.relies = 0;
	if (wire->kind == WIRE_INIT)
		init_keep(head, data, len);
	if (wire->kind == WIRE_POLL && (file = carry_file_find(&daemon->carry, wire->fh)))
		file->poll = wire->poll;
	daemon->call.noted = (struct carry_request){
		.unique = wire->unique, .fh = wire->fh, .owner = wire->owner, .kind = wire->kind};
}

static void request_handle(struct daemon *daemon, void *data, size_t len)
{
	struct wire wire;

	wire_read(data, len, &wire);
	intake_note(daemon, &wire, data, len);
	release_apply(daemon, wire.kind == WIRE_OPEN ? wire.tid : 0);
	if (loading_keep(daemon, &wire, data, len) || unnamed_keep(daemon, &wire, data, len) ||
		lagging_keep(daemon, &wire, data, len))
		return;
	/* libfuse may give this request the address of one that was just answered. */
	daemon->taken.req = NULL;
	if (wire.kind == WIRE_INIT) {
		libfuse_greet(daemon->session);
		wire_hello(fuse_session_fd(daemon->session), data, len, mount_has_maps(daemon),
			daemon->options.debug);
	} else if (wire.kind == WIRE_POLL) {
		poll_pass(daemon, data, len);
	} else if (((const struct fuse_in_header *)data)->opcode == FUSE_SETATTR) {
		setattr_pass(daemon, data, len);
	} else {
		libfuse_process(daemon->session, data, len);
		request_withdraw(daemon);
	}
	daemon->requests++;
}

void session_handle(struct daemon *daemon, void *data, size_t len)
{
	daemon->call.data = data;
	daemon->call.len = len;
	request_handle(daemon, data, len);
	daemon->call.data = NULL;
	daemon->call.copy = 0;
}
