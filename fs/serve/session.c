/* See session.h. */
#include "session.h"

#include <errno.h>
#include <linux/fuse.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/uio.h>
#include <syslog.h>
#include <unistd.h>

#include "fs/files/daemon.h"
#include "fs/files/plain.h"
#include "fs/system/fuse.h"
#include "fs/system/message.h"
#include "fs/system/wire.h"
#include "inflight.h"
#include "lagging.h"
#include "ops.h"
#include "releases.h"
#include "shape.h"
#include "unnamed.h"

#define SHORT 64 /* bytes of a reply that is written in one piece */

static void fuse_said(enum fuse_log_level level, const char *format, va_list args)
{
	char word[256];

	if (level == FUSE_LOG_DEBUG) {
		vfprintf(stderr, format, args);
		return;
	}
	vsnprintf(word, sizeof(word), format, args);
	word[strcspn(word, "\n")] = '\0';
	message(LOG_WARNING, "%s", word);
}

/* Reads a request. `size` is what libfuse takes our buffer to have, whatever it was told. */
static ssize_t io_read(int fd, void *buffer, size_t size, void *daemon)
{
	(void)size;
	return read(fd, buffer, ((const struct daemon *)daemon)->room);
}

/* Replies; but what libfuse refuses before it calls any of ours, it had no memory for. What is short is put into
 * one piece: the kernel looks up the page of each. */
static ssize_t io_writev(int fd, struct iovec *parts, int count, void *userdata)
{
	const struct fuse_out_header *header = parts[0].iov_base;
	struct daemon *daemon = userdata;
	char whole[SHORT];
	const struct iovec one = {whole, header->len};
	size_t len = 0;

	if (!daemon->call.heard && header->error == -ENOMEM) {
		daemon->call.lacked = true;
		return header->len;
	}
	if (daemon->call.hello && count == 2)
		wire_hello(
			daemon->carry.head->init, daemon->carry.head->init_len, parts[1].iov_base);
	daemon->call.hello = false;
	if (count == 1 || header->len > sizeof(whole))
		return writev(fd, parts, count);
	for (int i = 0; i < count; i++) {
		memcpy(whole + len, parts[i].iov_base, parts[i].iov_len);
		len += parts[i].iov_len;
	}
	return writev(fd, &one, 1);
}

void session_init(void *userdata, struct fuse_conn_info *conn)
{
	struct daemon *daemon = userdata;

	/* The older flag for a server that clears the set-user-ID bits itself demands more of it: see wire_hello(). */
	conn->want &= ~(unsigned)(FUSE_CAP_READDIRPLUS | FUSE_CAP_SPLICE_READ |
		FUSE_CAP_SPLICE_WRITE | FUSE_CAP_SPLICE_MOVE | FUSE_CAP_HANDLE_KILLPRIV);
	conn->max_background = 65535; /* or opens overtake releases: fact 3 */
	conn->congestion_threshold = 65535;
	conn->max_write = WIRE_WRITE_MAX;
	daemon->ready = daemon->call.hello = true;
}

static struct fuse_session *session_create(struct daemon *daemon)
{
	struct fuse_args args = FUSE_ARGS_INIT(0, NULL);
	struct fuse_session *session = NULL;

	fuse_set_log_func(fuse_said);
	if (fuse_opt_add_arg(&args, "loktfs") == 0 &&
		(!daemon->options.debug || fuse_opt_add_arg(&args, "-d") == 0) &&
		(!daemon->options.fuse ||
			(fuse_opt_add_arg(&args, "-o") == 0 &&
				fuse_opt_add_arg(&args, daemon->options.fuse) == 0)))
		session = fuse_session_new(&args, &ops_table, sizeof(ops_table), daemon);
	fuse_opt_free_args(&args);
	return session;
}

bool session_open(struct daemon *daemon, int fuse)
{
	const struct fuse_custom_io io = {.read = io_read, .writev = io_writev};

	daemon->room = wire_room();
	daemon->buffer = malloc(daemon->room);
	daemon->session = session_create(daemon);
	if (daemon->buffer && daemon->session &&
		fuse_session_custom_io(daemon->session, &io, fuse) == 0)
		return true;
	message(LOG_ERR, "cannot open the FUSE session: %s", strerror(errno));
	return false;
}

void session_close(struct daemon *daemon)
{
	if (daemon->session)
		fuse_session_destroy(daemon->session);
	free(daemon->buffer);
	daemon->session = NULL;
	daemon->buffer = NULL;
}

size_t session_read(struct daemon *daemon)
{
	struct fuse_buf buffer = {.mem = daemon->buffer, .size = daemon->room};
	int len = fuse_session_receive_buf(daemon->session, &buffer);

	return len > 0 ? (size_t)len : 0;
}

void *session_buffer(struct daemon *daemon)
{
	return daemon->buffer;
}

/* Returns true if a request would be answered from a cluster's state that this server has not read yet. It would find no file
 * and no lease. */
static bool is_blind(const struct daemon *daemon, const struct wire *wire)
{
	const uint64_t inode = wire->inode;

	return daemon->host.cluster &&
		(wire->kind == WIRE_OTHER || wire->kind == WIRE_OPEN || wire->kind == WIRE_WRITE) &&
		(inode_is_node(inode) || inode == INODE_LEASES || inode == INODE_FREEZES ||
			inode == INODE_STATUS) &&
		cluster_state(daemon->host.cluster) == CLUSTER_LOADING;
}

void session_handle(struct daemon *daemon, void *data, size_t len)
{
	const struct fuse_buf buffer = {.mem = data, .size = len};
	struct wire wire;

	shape_check(data, len);
	wire_read(data, len, &wire);
	intake_note(daemon, &wire, data, len);
	release_apply(daemon, wire.kind == WIRE_OPEN ? wire.tid : 0);
	if (is_blind(daemon, &wire)) {
		wire_answer(fuse_session_fd(daemon->session), wire.unique, EIO);
		return;
	}
	if (unnamed_keep(daemon, &wire, data, len) || lagging_keep(daemon, &wire, data, len))
		return;
	/* A close or an interrupt is told once, and must not be lost because there is no memory: everything
	 * else waits for it. */
	do {
		daemon->call.heard = daemon->call.lacked = false;
		fuse_session_process_buf(daemon->session, &buffer);
		daemon->call.heard = true;
	} while (daemon->call.lacked && usleep(1000) == 0);
	daemon->requests++;
}
