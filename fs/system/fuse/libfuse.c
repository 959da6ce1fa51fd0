/* See libfuse.h. */
#include "libfuse.h"

#include <errno.h>
#include <linux/fuse.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <syslog.h>
#include <unistd.h>

#include "fuse.h"
#include "fs/system/message.h"
#include "wire.h"

#define OPEN_NOFLUSH (1U << 5) /* FOPEN_NOFLUSH of Linux 5.16 */
#define TRIAL_UNIQUE 2         /* the number of the OPEN in libfuse_try() */
#define TRIAL_FH 0x4c6f6b74ULL /* the file handle in its reply */

/* The state of library_log(). It is global because libfuse passes no context to its log function. */
static struct {
	char last[256];                 /* see libfuse_error() */
	bool logs;                      /* libfuse's messages also go to our log */
	struct fuse_in_header *request; /* the request in progress, or NULL */
	bool retry;                     /* libfuse had no memory for that request */
} library;

/* Receives libfuse's messages, and keeps the last one. If libfuse has no memory for a request, it logs that, and then
 * replies ENOMEM to the number in the request's header. So this function changes that number: the kernel discards the
 * reply, and libfuse_process() can try the request again. */
static void library_log(enum fuse_log_level level, const char *format, va_list args)
{
	if (level == FUSE_LOG_DEBUG) {
		vfprintf(stderr, format, args);
		return;
	}
	if (library.request && strstr(format, "failed to allocate request")) {
		library.request->unique = WIRE_NOBODY;
		library.retry = true;
	}
	vsnprintf(library.last, sizeof(library.last), format, args);
	library.last[strcspn(library.last, "\n")] = '\0';
	if (library.logs)
		message(LOG_WARNING, "%s", library.last);
}

const char *libfuse_error(void)
{
	return *library.last ? library.last : "no reason given";
}

static struct fuse_session *session_create(const struct libfuse_setup *setup)
{
	struct fuse_args args = FUSE_ARGS_INIT(0, NULL);
	struct fuse_session *session = NULL;

	if (fuse_opt_add_arg(&args, "loktfs") == 0 &&
		(!setup->flag || fuse_opt_add_arg(&args, setup->flag) == 0) &&
		(!setup->options ||
			(fuse_opt_add_arg(&args, "-o") == 0 &&
				fuse_opt_add_arg(&args, setup->options) == 0)))
		session = fuse_session_new(&args, setup->ops, sizeof(*setup->ops), setup->userdata);
	fuse_opt_free_args(&args);
	return session;
}

struct fuse_session *libfuse_mount(const struct libfuse_setup *setup, const char *mountpoint)
{
	struct fuse_session *session;

	memset(&library, 0, sizeof(library));
	fuse_set_log_func(library_log);
	session = session_create(setup);
	if (!session || fuse_session_mount(session, mountpoint) == 0)
		return session;
	fuse_session_destroy(session);
	return NULL;
}

/* Logs that the installed libfuse is unusable. */
static void library_blame(const char *what, const char *why)
{
	message(LOG_ERR,
		"cannot serve with libfuse %s: %s (%s); install another version of libfuse or of loktfs",
		fuse_pkgversion(), what, why);
}

/* Creates a session on the FUSE descriptor `fd`, or returns NULL after a message. libfuse treats the mount point
 * /dev/fd/N as a descriptor that is mounted already, and does not open that path. */
static struct fuse_session *session_adopt(const struct libfuse_setup *setup, int fd)
{
	struct fuse_session *session;
	char path[32];

	snprintf(path, sizeof(path), "/dev/fd/%d", fd);
	errno = 0;
	session = libfuse_mount(setup, path);
	if (!session && errno == ENOMEM)
		message(LOG_ERR, "cannot open the FUSE session: %s", strerror(errno));
	else if (!session)
		library_blame("it does not open a session", libfuse_error());
	return session;
}

struct fuse_session *libfuse_adopt(const struct libfuse_setup *setup, int fd)
{
	struct fuse_session *session = session_adopt(setup, fd);

	library.logs = true;
	return session;
}

void libfuse_process(struct fuse_session *session, void *data, size_t len)
{
	const struct fuse_buf buffer = {.mem = data, .size = len};
	struct fuse_in_header *header = data;
	const uint64_t unique = header->unique;

	do {
		library.request = header;
		library.retry = false;
		fuse_session_process_buf(session, &buffer);
		library.request = NULL;
		header->unique = unique;
		if (library.retry)
			usleep(1000);
	} while (library.retry);
}

void libfuse_greet(struct fuse_session *session)
{
	struct {
		struct fuse_in_header header;
		struct fuse_init_in in;
	} init = {{.len = sizeof(init), .opcode = FUSE_INIT, .unique = WIRE_NOBODY},
		{.major = FUSE_KERNEL_VERSION, .minor = WIRE_MINOR}};

	libfuse_process(session, &init, sizeof(init));
}

static struct fuse_open_out open_encode(const struct libfuse_open *file)
{
	return (struct fuse_open_out){.fh = file->fh,
		.open_flags = (file->direct_io ? FOPEN_DIRECT_IO : 0) |
			(file->keep_cache ? FOPEN_KEEP_CACHE : 0) |
			(file->noflush ? OPEN_NOFLUSH : 0)};
}

int libfuse_reply_open(fuse_req_t req, const struct libfuse_open *file)
{
	const struct fuse_open_out out = open_encode(file);

	return fuse_reply_buf(req, (const char *)&out, sizeof(out));
}

/* Returns `entry` in the kernel's format. It is taken from the start of a READDIRPLUS record, because only there does
 * libfuse encode an entry without sending it. */
static struct fuse_entry_out entry_encode(fuse_req_t req, const struct fuse_entry_param *entry)
{
	union {
		struct fuse_entry_out entry;
		char bytes[FUSE_NAME_OFFSET_DIRENTPLUS];
	} record;

	fuse_add_direntry_plus(req, record.bytes, sizeof(record), "", entry, 0);
	return record.entry;
}

int libfuse_reply_create(
	fuse_req_t req, const struct fuse_entry_param *entry, const struct libfuse_open *file)
{
	const struct {
		struct fuse_entry_out entry;
		struct fuse_open_out open;
	} out = {entry_encode(req, entry), open_encode(file)};

	return fuse_reply_buf(req, (const char *)&out, sizeof(out));
}

static void trial_open(fuse_req_t req, fuse_ino_t ino, struct fuse_file_info *fi)
{
	(void)ino, (void)fi;
	libfuse_reply_open(req, &(struct libfuse_open){.fh = TRIAL_FH, .direct_io = true});
}

/* Sends an OPEN through the session. Returns true if the right reply arrives at the socket `kernel`. */
static bool trial_replies(struct fuse_session *session, int kernel)
{
	struct {
		struct fuse_in_header header;
		struct fuse_open_in in;
	} request = {.header = {.len = sizeof(request),
			     .opcode = FUSE_OPEN,
			     .unique = TRIAL_UNIQUE,
			     .nodeid = FUSE_ROOT_ID}};
	struct {
		struct fuse_out_header header;
		struct fuse_open_out out;
	} reply;

	libfuse_greet(session);
	libfuse_process(session, &request, sizeof(request));
	while (read(kernel, &reply, sizeof(reply)) == sizeof(reply))
		if (reply.header.unique == TRIAL_UNIQUE)
			return reply.out.fh == TRIAL_FH && reply.out.open_flags == FOPEN_DIRECT_IO;
	return false;
}

bool libfuse_try(const char *options)
{
	static const struct fuse_lowlevel_ops ops = {.open = trial_open};
	struct fuse_session *session;
	int ends[2];
	bool ok;

	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_NONBLOCK | SOCK_CLOEXEC, 0, ends) != 0) {
		message(LOG_ERR, "cannot create sockets to test libfuse: %s", strerror(errno));
		return false;
	}
	session = session_adopt(&(struct libfuse_setup){.ops = &ops, .options = options}, ends[0]);
	ok = session && trial_replies(session, ends[1]);
	if (session && !ok)
		library_blame("it does not reply correctly to a test request", libfuse_error());
	if (session)
		fuse_session_destroy(session);
	else
		close(ends[0]);
	close(ends[1]);
	return ok;
}
