/* lokt-older.so, for LD_PRELOAD: simulates the kernel version in the file $LOKT_OLDER, such as "5.4". uname(2) returns
 * that version, and these newer features are removed:
 *
 *	before 6.18   FUSE_NOTIFY_PRUNE is refused
 *	before 5.14   fdinfo does not name the inode
 *	before 5.9    there is no close_range(2), in child processes either
 *	before 5.3    there is no pidfd_open(2), in child processes either
 *
 * It needs root, for the filter that takes away a system call. */
#include <dlfcn.h>
#include <errno.h>
#include <linux/filter.h>
#include <linux/fuse.h>
#include <linux/seccomp.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sys/utsname.h>
#include <unistd.h>

#define VERSION(major, minor) ((major)*1000 + (minor))
#define NOTIFY_PRUNE 9

static int version; /* as VERSION() makes it */

/* The C library uses these calls too: only the kernel can refuse them to both. */
static void call_remove(unsigned number)
{
	struct sock_filter refuse[] = {
		BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
		BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, number, 0, 1),
		BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | ENOSYS),
		BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
	};
	const struct sock_fprog program = {sizeof(refuse) / sizeof(refuse[0]), refuse};

	if (syscall(number, -1, 0, 1) < 0 && errno == ENOSYS) /* it is gone already */
		return;
	if (prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program) != 0)
		abort();
}

__attribute__((constructor)) static void begin(void)
{
	const char *path = getenv("LOKT_OLDER");
	FILE *file = path ? fopen(path, "re") : NULL;
	int major, minor;

	if (!file || fscanf(file, "%d.%d", &major, &minor) != 2)
		abort();
	fclose(file);
	version = VERSION(major, minor);
	if (version < VERSION(5, 9))
		call_remove(SYS_close_range);
	if (version < VERSION(5, 3))
		call_remove(SYS_pidfd_open);
}

int uname(struct utsname *name)
{
	const int rc = (int)syscall(SYS_uname, name);

	snprintf(name->release, sizeof(name->release), "%d.%d.0", version / 1000, version % 1000);
	return rc;
}

ssize_t writev(int fd, const struct iovec *parts, int count)
{
	union {
		void *symbol;
		ssize_t (*call)(int, const struct iovec *, int);
	} real = {dlsym(RTLD_NEXT, "writev")};
	struct fuse_out_header header = {0};

	if (count > 0 && parts[0].iov_len >= sizeof(header))
		memcpy(&header, parts[0].iov_base, sizeof(header));
	if (version >= VERSION(6, 18) || header.unique != 0 || header.error != NOTIFY_PRUNE)
		return real.call(fd, parts, count);
	errno = EINVAL;
	return -1;
}

/* Takes the line that begins with `key` out of a text. Its new length. */
static size_t line_remove(char *text, size_t len, const char *key)
{
	char *line = memmem(text, len, key, strlen(key));
	char *end = line ? memchr(line, '\n', len - (size_t)(line - text)) : NULL;

	if (!end)
		return len;
	memmove(line, end + 1, len - (size_t)(end + 1 - text));
	return len - (size_t)(end + 1 - line);
}

ssize_t read(int fd, void *data, size_t len)
{
	union {
		void *symbol;
		ssize_t (*call)(int, void *, size_t);
	} real = {dlsym(RTLD_NEXT, "read")};
	const ssize_t done = real.call(fd, data, len);

	if (version >= VERSION(5, 14) || done < 5 || memcmp(data, "pos:\t", 5) != 0)
		return done;
	return (ssize_t)line_remove(data, (size_t)done, "ino:\t");
}
