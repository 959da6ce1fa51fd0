/* Our end of the kernel's connection: libfuse takes the requests apart, and what it cannot be trusted with is
 * done around it. */
#ifndef FS_SESSION_H
#define FS_SESSION_H

#include <stdbool.h>
#include <stddef.h>

struct daemon;
struct fuse_conn_info;

/* Notes that libfuse is ready for requests; `init` of struct fuse_lowlevel_ops. `userdata` is a struct daemon. `conn`
 * has no effect on the kernel: wire_hello() chooses the features of the connection. */
void session_init(void *userdata, struct fuse_conn_info *conn);

/* Opens daemon::session on the descriptor of a mount, which does not block from now on. False after a message. */
bool session_open(struct daemon *daemon, int fuse);
void session_close(struct daemon *daemon);

/* Returns true if the kernel has ended the connection, as after an unmount. `context` is a struct daemon. */
bool session_has_ended(void *context);

/* Reads a request into session_buffer(); its length, 0 when there is none: the session may have ended. */
size_t session_read(struct daemon *daemon);
void *session_buffer(struct daemon *daemon);

/* Handles a request: it is noted for the next server, and handed to libfuse, unless it has to wait for the name of its
 * user. The caller sets call::copy if the request has a copy in the spool already. */
void session_handle(struct daemon *daemon, void *data, size_t len);

#endif
