/* lokt-blind.so, for LD_PRELOAD: injects faults into the search of processes in /proc. The file $LOKT_BLIND may be
 * overwritten at any time. It names a fault, and a pattern of fnmatch(3) for the paths that the fault hits:
 *
 *	open fopen opendir readdir readlinkat statx     that call fails with ENOMEM
 *	hang                                            opendir() never returns
 *	stall                                           opendir() creates $LOKT_BLIND.stalled, and waits until the fault is removed
 *	slow                                            each readdir() of a process takes 20 ms
 *	endless                                         readdir() finds new processes for ever
 *	wrap                                            each loadavg or ns_last_pid has a lower last pid
 *	forks                                           each /proc/stat counts 100,000 more processes
 */
#include <dirent.h>
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <limits.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

/* The function of the C library that has this name. */
#define REAL(name) (__extension__(__typeof__(name) *) dlsym(RTLD_NEXT, #name))

/* Returns true, with errno set, if this fault hits the path. */
static bool hits(const char *fault, const char *path)
{
	char text[128] = "";
	const char *plan = getenv("LOKT_BLIND");
	const size_t len = strlen(fault);
	const int before = errno;
	const long fd = plan ? syscall(SYS_openat, AT_FDCWD, plan, O_RDONLY | O_CLOEXEC) : -1;

	if (fd >= 0) {
		syscall(SYS_read, fd, text, sizeof(text) - 1);
		syscall(SYS_close, fd);
	}
	text[strcspn(text, "\n")] = '\0';
	const bool hit = strncmp(text, fault, len) == 0 && text[len] == ' ' &&
		fnmatch(text + len + 1, path, 0) == 0;

	errno = hit ? ENOMEM : before;
	return hit;
}

/* The same for a name in a directory. The directory itself is "DIR/.". */
static bool hits_at(const char *fault, int dir, const char *name)
{
	char link[32], folder[PATH_MAX] = "", path[2 * PATH_MAX];

	if (dir == AT_FDCWD)
		return hits(fault, name);
	snprintf(link, sizeof(link), "/proc/self/fd/%d", dir);
	syscall(SYS_readlinkat, AT_FDCWD, link, folder, sizeof(folder) - 1);
	snprintf(path, sizeof(path), "%s/%s", folder, name);
	return hits(fault, path);
}

static int file_open(int dir, const char *name, int flags, va_list args)
{
	const bool creates = (flags & O_CREAT) || (flags & O_TMPFILE) == O_TMPFILE;
	const mode_t mode = creates ? va_arg(args, mode_t) : 0;

	return hits_at("open", dir, name) ? -1 : (int)syscall(SYS_openat, dir, name, flags, mode);
}

int open(const char *path, int flags, ...)
{
	va_list args;

	va_start(args, flags);
	const int fd = file_open(AT_FDCWD, path, flags, args);

	va_end(args);
	return fd;
}

int openat(int dir, const char *name, int flags, ...)
{
	va_list args;

	va_start(args, flags);
	const int fd = file_open(dir, name, flags, args);

	va_end(args);
	return fd;
}

FILE *fopen64(const char *path, const char *mode)
{
	static char text[64];
	static int reads;

	if (hits("wrap", path))
		snprintf(text, sizeof(text), "%s%d\n",
			strstr(path, "loadavg") ? "0 0 0 1/100 " : "", 1000000 - ++reads);
	else if (hits("forks", path))
		snprintf(text, sizeof(text), "processes %d00000\n", ++reads);
	else
		return hits("fopen", path) ? NULL : REAL(fopen64)(path, mode);
	return fmemopen(text, strlen(text), "r");
}

static void stall(void)
{
	char path[PATH_MAX];

	snprintf(path, sizeof(path), "%s.stalled", getenv("LOKT_BLIND"));
	close(creat(path, 0600));
	usleep(10000);
}

DIR *opendir(const char *path)
{
	while (hits("hang", path))
		pause();
	while (hits("stall", path))
		stall();
	return hits("opendir", path) ? NULL : REAL(opendir)(path);
}

struct dirent64 *readdir64(DIR *dir)
{
	static struct dirent64 ended = {.d_name = "4194305"}; /* above PID_MAX_LIMIT */

	if (hits_at("endless", dirfd(dir), "."))
		return &ended;
	if (hits_at("readdir", dirfd(dir), "."))
		return NULL;
	struct dirent64 *entry = REAL(readdir64)(dir);

	if (entry && atoi(entry->d_name) > 0 && hits_at("slow", dirfd(dir), "."))
		usleep(20000);
	return entry;
}

ssize_t readlinkat(int dir, const char *name, char *target, size_t room)
{
	return hits_at("readlinkat", dir, name) ? -1
						: syscall(SYS_readlinkat, dir, name, target, room);
}

int statx(int dir, const char *name, int flags, unsigned mask, struct statx *st)
{
	return hits_at("statx", dir, name) ? -1
					   : (int)syscall(SYS_statx, dir, name, flags, mask, st);
}
