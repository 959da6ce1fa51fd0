/* lokt-stuck.so, for LD_PRELOAD: simulates a process that is stuck in execve(2), on the worst kernel for that case. A
 * flock(2) on the file $LOKT_STUCK.PID stands for the process's exec lock, and each call that inspects the process waits
 * for it. */
#include <dirent.h>
#include <dlfcn.h>
#include <fcntl.h>
#include <limits.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/syscall.h>
#include <unistd.h>

#define REAL(name) (__extension__(__typeof__(&name)) dlsym(RTLD_NEXT, #name))

static void process_await(long pid)
{
	char path[PATH_MAX];

	snprintf(path, sizeof(path), "%s.%ld", getenv("LOKT_STUCK"), pid);
	const int fd = openat(AT_FDCWD, path, O_RDONLY | O_CLOEXEC);

	if (fd < 0)
		return;
	flock(fd, LOCK_SH);
	close(fd);
}

static void path_await(const char *path)
{
	char rest[64];
	long pid;

	if (sscanf(path, "/proc/%ld/%63s", &pid, rest) == 2 && strcmp(rest, "task") != 0 &&
		strcmp(rest, "mountinfo") != 0 && strcmp(rest, "oom_score") != 0)
		process_await(pid);
}

/* Returns the process of a pidfd. */
static long process_of(long pidfd)
{
	char path[64], line[128];
	long pid = 0;

	snprintf(path, sizeof(path), "/proc/self/fdinfo/%d", (int)pidfd);
	FILE *file = fopen(path, "re");

	while (file && fgets(line, sizeof(line), file))
		sscanf(line, "Pid: %ld", &pid);
	if (file)
		fclose(file);
	return pid;
}

int open(const char *path, int flags, ...)
{
	va_list args;

	va_start(args, flags);
	const mode_t mode = va_arg(args, mode_t);

	va_end(args);
	path_await(path);
	return openat(AT_FDCWD, path, flags, mode);
}

DIR *opendir(const char *path)
{
	path_await(path);
	return REAL(opendir)(path);
}

ssize_t readlink(const char *path, char *text, size_t room)
{
	path_await(path);
	return readlinkat(AT_FDCWD, path, text, room);
}

long syscall(long number, ...)
{
	long a[6];
	va_list args;

	va_start(args, number);
	for (int i = 0; i < 6; i++)
		a[i] = va_arg(args, long);
	va_end(args);
	if (number == SYS_kcmp)
		process_await((int)a[0]);
	if (number == SYS_process_madvise)
		process_await(process_of(a[0]));
	return REAL(syscall)(number, a[0], a[1], a[2], a[3], a[4], a[5]);
}
