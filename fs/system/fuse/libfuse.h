/* Sets up libfuse's connection to the kernel, in the same way for libfuse 3.10 to 3.18. libfuse mounts, decodes
 * requests and encodes replies. The server itself reads the requests and replies to INIT (wire.h), so the features
 * agreed with the kernel do not depend on the library's version. */
#ifndef FS_LIBFUSE_H
#define FS_LIBFUSE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct fuse_entry_param;
struct fuse_lowlevel_ops;
struct fuse_req;
struct fuse_session;

/* The arguments for a new FUSE connection, which libfuse calls a session. */
struct libfuse_setup {
	const struct fuse_lowlevel_ops *ops;
	void *userdata;      /* for fuse_req_userdata() */
	const char *flag;    /* one more argument, such as "-d"; or NULL */
	const char *options; /* a list for -o, or NULL */
};

/* How the kernel is to use an open file. It replaces struct fuse_file_info, which has no `noflush` in libfuse 3.10. */
struct libfuse_open {
	uint64_t fh;
	bool direct_io;  /* reads and writes bypass the page cache */
	bool keep_cache; /* the open does not drop cached pages */
	bool noflush;    /* close(2) sends no FLUSH, since Linux 5.16 */
};

/* Creates a FUSE connection and mounts it. Returns NULL if that fails; libfuse_error() has the reason. */
struct fuse_session *libfuse_mount(const struct libfuse_setup *setup, const char *mountpoint);

/* Returns libfuse's last message about the newest FUSE connection. */
const char *libfuse_error(void);

/* Creates a FUSE connection on the descriptor of an existing mount; fuse_session_destroy() closes the descriptor. Later
 * messages of libfuse are logged. Returns NULL after a message. */
struct fuse_session *libfuse_adopt(const struct libfuse_setup *setup, int fd);

/* Feeds libfuse a made-up INIT request, which it needs before any other. That request offers no features, so libfuse
 * starts no threads for io_uring, whatever the environment says. The kernel discards the reply. */
void libfuse_greet(struct fuse_session *session);

/* Passes a request to libfuse, which calls its operation. If libfuse has no memory for the request, this waits and
 * retries, since the kernel sends a close or an interrupt only once. `data` is modified meanwhile, and restored. */
void libfuse_process(struct fuse_session *session, void *data, size_t len);

/* Replies to an OPEN. Returns 0 or a negative errno, as fuse_reply_open() does. */
int libfuse_reply_open(struct fuse_req *req, const struct libfuse_open *file);

/* Replies to a CREATE. Returns 0 or a negative errno, as fuse_reply_create() does. */
int libfuse_reply_create(struct fuse_req *req, const struct fuse_entry_param *entry,
	const struct libfuse_open *file);

/* Tests the installed libfuse: a FUSE connection on a pair of sockets must reply to an OPEN correctly. No mount is
 * involved. `options` is as in struct libfuse_setup. Returns false after a message. */
bool libfuse_try(const char *options);

#endif
