/* lokt-libfuse.so, for LD_PRELOAD: a libfuse without custom io, as 3.18.3 is by default. It also has the fault that the
 * file $LOKT_LIBFUSE names when the process starts:
 *
 *	none      no other fault
 *	refuses   it opens no session on a descriptor
 *	silent    it sends no reply to an OPEN
 *	wrong     it replies to an OPEN with an error */
#include <dlfcn.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* The function of the real library. */
#define REAL(name) (__extension__(__typeof__(&(name))) dlsym(RTLD_NEXT, #name))

/* As in fuse_lowlevel.h and fuse_log.h. The name of the first depends on the version. */
int fuse_session_custom_io(void);
int fuse_session_custom_io_30(void) __attribute__((alias("fuse_session_custom_io")));
int fuse_session_custom_io_317(void) __attribute__((alias("fuse_session_custom_io")));
int fuse_session_mount(void *session, const char *mountpoint);
int fuse_reply_buf(void *req, const char *data, size_t len);
int fuse_reply_err(void *req, int error);
void fuse_reply_none(void *req);
void fuse_log(int level, const char *format, ...);

static char fault[16];

__attribute__((constructor)) static void begin(void)
{
	const char *path = getenv("LOKT_LIBFUSE");
	FILE *file = path ? fopen(path, "re") : NULL;

	if (!file || fscanf(file, "%15s", fault) != 1)
		abort();
	fclose(file);
}

int fuse_session_custom_io(void)
{
	return -ENOTSUP;
}

int fuse_session_mount(void *session, const char *mountpoint)
{
	if (strcmp(fault, "refuses") != 0 || strncmp(mountpoint, "/dev/fd/", 8) != 0)
		return REAL(fuse_session_mount)(session, mountpoint);
	REAL(fuse_log)(3, "fuse: descriptors are disabled\n");
	return -1;
}

int fuse_reply_buf(void *req, const char *data, size_t len)
{
	if (strcmp(fault, "wrong") == 0)
		return REAL(fuse_reply_err)(req, EIO);
	if (strcmp(fault, "silent") != 0)
		return REAL(fuse_reply_buf)(req, data, len);
	REAL(fuse_reply_none)(req);
	return 0;
}
